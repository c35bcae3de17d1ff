import type { Command, CommandOutcome as WireOutcome } from "@holdfast/proto/master/v1/commands";
import type { CasesOf, PlainOf } from "@holdfast/proto/plain";
import type { FleetCommand as WireCommand } from "@holdfast/proto/fleet/v1/fleet";

/**
 * What can be asked for: the cases of `holdfast.master.v1.Command` as plain data. What each field means, and which refusals
 * a command knows, is said in the proto.
 */
export type DomainCommand = Exclude<CasesOf<Command["command"]>, { readonly kind: "fleet" }> | FleetCommand;

/** The command of a name. */
export type CommandOf<K extends DomainCommand["kind"]> = Extract<DomainCommand, { readonly kind: K }>;

/** A chunk that was written, with the proof. */
export type WrittenChunk = CommandOf<"commitFile">["chunks"][number];

/** Only the fields that the command names are set. */
export type CommandOutcome = Partial<PlainOf<WireOutcome>>;

/** What administrators request: the cases of `holdfast.fleet.v1.FleetCommand` as plain data, explained in the proto. */
export type AdminCommand = PlainOf<Exclude<WireCommand["command"], { case: undefined }>>;

/** The value of one request. */
export type AdminCommandOf<C extends AdminCommand["case"]> = Extract<AdminCommand, { readonly case: C }>["value"];

/** An administrator's request as a command. */
export interface FleetCommand {
  readonly kind: "fleet";
  readonly request: AdminCommand;
  /** Of a drill that damages a replica: chunks that looked fit for it; decided anew. See `prepareFleetCommand`. */
  readonly candidateChunkIds: readonly number[];
}
