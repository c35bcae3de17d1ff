import { create } from "@bufbuild/protobuf";
import type { DrillWord } from "@holdfast/proto/fleet-words";
import {
  BalanceStatusSchema,
  GetFleetResponseSchema,
  GetWeakestResponseSchema,
  type BalanceStatus,
  type GetFleetResponse,
  type GetWeakestResponse,
  type WeakPoint,
} from "@holdfast/proto/fleet/v1/fleet";
import { plainOf, type PlainOf } from "@holdfast/proto/plain";

/** The cluster's tasks, drills, balancing, join tokens and settings. The protocol describes the fields. */
export interface Fleet extends PlainOf<GetFleetResponse> {
  readonly balance: PlainOf<BalanceStatus>;
}

/** An operation that is in progress on a node, such as a drain. */
export type FleetTask = Fleet["tasks"][number];

/** The title and the explanation of each failure drill. */
export const drillTexts: Readonly<Record<DrillWord, { readonly title: string; readonly text: string }>> = {
  stop: { title: "Stop", text: "The node refuses all requests, as if its process had crashed." },
  partition: { title: "Network partition", text: "The node’s network traffic is dropped, so requests time out." },
  slow: { title: "Slow disk", text: "Every disk operation takes longer." },
  corrupt: { title: "Damage a replica", text: "One bit in one replica is flipped. Other replicas are not affected." },
};

/** Converts the fleet from its wire format. */
export function fleetFromWire(wire: GetFleetResponse): Fleet {
  const balance = plainOf(BalanceStatusSchema, create(BalanceStatusSchema, wire.balance));
  return { ...plainOf(GetFleetResponseSchema, wire), balance };
}

/** A set of nodes that could fail together, and the damage that their loss would cause. */
export interface Weakness extends PlainOf<WeakPoint> {
  readonly title: string;
}

/**
 * Converts the server's list of weakest points: the disk, node, pair of nodes and zone whose loss would do the most
 * damage. A category is omitted if the server sent nothing for it.
 */
export function weaknessesFromWire(wire: GetWeakestResponse): readonly Weakness[] {
  const { disk, node, pair, zone } = plainOf(GetWeakestResponseSchema, wire);
  return Object.entries({ "Shared disk": disk, Node: node, "Pair of nodes": pair, Zone: zone }).flatMap(
    ([title, point]) =>
      point === undefined || (point.nodeIds.length === 0 && point.zone === "") ? [] : { ...point, title },
  );
}
