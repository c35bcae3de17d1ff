import type { FleetCommand as WireCommand } from "@holdfast/proto/fleet/v1/fleet";
import type { PlainOf } from "@holdfast/proto/plain";

/** What administrators order: the cases of `holdfast.fleet.v1.FleetCommand` as plain data, explained in the proto. */
export type FleetOrder = PlainOf<Exclude<WireCommand["command"], { case: undefined }>>;

/** The value of one order. */
export type FleetOrderOf<C extends FleetOrder["case"]> = Extract<FleetOrder, { readonly case: C }>["value"];

/** A fleet order as a command. */
export interface FleetCommand {
  readonly kind: "fleet";
  readonly order: FleetOrder;
  /** Of a drill that damages a copy: chunks that looked fit for it; decided anew. See `prepareFleetCommand`. */
  readonly candidateChunkIds: readonly number[];
}
