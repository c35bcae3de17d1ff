import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { HoldfastError, type Principal } from "@holdfast/base";
import { FleetCommandSchema, type FleetCommand as WireFleetCommand } from "@holdfast/proto/fleet/v1/fleet";
import {
  CommandOutcomeSchema,
  CommandSchema,
  PrincipalSchema,
  type Command,
  type CommandOutcome as WireOutcome,
  type Principal as WirePrincipal,
} from "@holdfast/proto/master/v1/master";
import type { CommandOutcome, DomainCommand, FleetCommand } from "../domain/kernel/commands.ts";
import { requestInteger } from "../domain/kernel/request.ts";
import { caseToPlain, messageOf, plainOf } from "@holdfast/proto/plain";

/** The plain form of a command. Errors: `invalidArgument` when it is empty, unknown or has numbers out of range. */
export function commandFromWire(wire: Command | undefined): DomainCommand {
  const command = wire?.command;
  if (command?.case === undefined)
    throw new HoldfastError(
      "invalidArgument",
      "The request holds no command that this master knows. Nothing was changed.",
    );
  return command.case === "fleet" ? fleetFromWire(command.value) : caseToPlain(CommandSchema, command);
}

/** The plain form of a fleet command. Errors: see `commandFromWire`. */
export function fleetFromWire(wire: WireFleetCommand): FleetCommand {
  const { command: request } = plainOf(FleetCommandSchema, wire);
  if (request.case === undefined)
    throw new HoldfastError(
      "invalidArgument",
      "The request holds no command that this master knows. Nothing was changed.",
    );
  return { kind: "fleet", request, candidateChunkIds: [] };
}

/** The fields with which gateways before 0.1.0 say who asks. */
interface OlderFields {
  readonly userId?: bigint | number | undefined;
  readonly withinFolderId?: bigint | undefined;
  readonly appPasswordId?: bigint | undefined;
}

/** Who asks: as the request says, or else as its older fields do. Errors: `invalidArgument` for numbers out of range. */
export function principalFromWire(wire: WirePrincipal | undefined, older: OlderFields): Principal {
  if (wire === undefined) {
    const { userId, withinFolderId = 0n, appPasswordId } = older;
    if (userId === undefined && withinFolderId === 0n) return { kind: "cluster" };
    return {
      kind: "account",
      userId: requestInteger(BigInt(userId ?? 0), "user_id"),
      folderId: requestInteger(withinFolderId, "within_folder_id"),
      appPasswordId: appPasswordId === undefined ? undefined : requestInteger(appPasswordId, "app_password_id"),
    };
  }
  const { kind } = plainOf(PrincipalSchema, wire);
  if (kind.case === "account") return { kind: "account", ...kind.value };
  if (kind.case === "link") {
    const { client: _client, ...link } = kind.value;
    return { kind: "link", ...link, role: link.isUploadOnly ? "uploader" : "viewer" };
  }
  return { kind: "cluster" };
}

/** The wire form of an outcome. */
export function outcomeToWire(outcome: CommandOutcome): WireOutcome {
  return messageOf(CommandOutcomeSchema, outcome);
}

/** As it is kept for retries. */
export function encodeOutcome(outcome: CommandOutcome): Uint8Array {
  return toBinary(CommandOutcomeSchema, outcomeToWire(outcome));
}

/** The inverse of `encodeOutcome`. */
export function decodeOutcome(bytes: Uint8Array): CommandOutcome {
  return plainOf(CommandOutcomeSchema, fromBinary(CommandOutcomeSchema, bytes));
}
