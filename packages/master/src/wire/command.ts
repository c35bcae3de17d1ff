import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import type { CommandOutcome, DomainCommand, FleetCommand } from "@holdfast/domain/kernel";
import { FleetCommandSchema, type FleetCommand as WireFleetCommand } from "@holdfast/proto/fleet/v1/fleet";
import {
  CommandOutcomeSchema,
  CommandSchema,
  type Command,
  type CommandOutcome as WireOutcome,
} from "@holdfast/proto/master/v1/commands";
import { caseToPlain, messageOf, plainOf } from "@holdfast/proto/plain";

/**
 * Converts a command from its protobuf form to plain data. Throws `invalidArgument` if the command is empty or unknown,
 * or contains a number that is out of range.
 */
export function commandFromWire(wire: Command | undefined): DomainCommand {
  const command = wire?.command;
  if (command?.case === undefined) throw unknownCommand();
  return command.case === "fleet" ? fleetFromWire(command.value) : caseToPlain(CommandSchema, command);
}

/** Converts a fleet command from its protobuf form to plain data. It throws the same errors as `commandFromWire`. */
export function fleetFromWire(wire: WireFleetCommand): FleetCommand {
  const { command: request } = plainOf(FleetCommandSchema, wire);
  if (request.case === undefined) throw unknownCommand();
  return { kind: "fleet", request, candidateChunkIds: [] };
}

function unknownCommand(): HoldfastError {
  const message = "The request contains no command that this master knows. Nothing was changed.";
  return new HoldfastError("invalidArgument", message);
}

/** Converts a command's outcome to its protobuf form. */
export function outcomeToWire(outcome: CommandOutcome): WireOutcome {
  return messageOf(CommandOutcomeSchema, outcome);
}

/** Encodes a command's outcome so that it can be stored and returned again if the request is retried. */
export function encodeOutcome(outcome: CommandOutcome): Uint8Array {
  return toBinary(CommandOutcomeSchema, outcomeToWire(outcome));
}

/** The inverse of `encodeOutcome`. */
export function decodeOutcome(bytes: Uint8Array): CommandOutcome {
  return plainOf(CommandOutcomeSchema, fromBinary(CommandOutcomeSchema, bytes));
}
