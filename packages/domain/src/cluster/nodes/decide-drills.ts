import { drillDelayMsMax, hourMs, ok } from "@holdfast/base";
import { DrillKind } from "@holdfast/proto/fleet/v1/fleet";
import type { AdminCommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Decision } from "../../kernel/decision.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import { nextId, replicationOf } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { copySetOf } from "../chunks/copy-set.ts";
import { failuresLeft, withoutReplica } from "../chunks/protection.ts";
import { chunkTable, isHeld } from "../chunks/tables.ts";
import { cutsOff, drillsOf, listDrills, type DrillRow } from "./drills.ts";
import { countLosses } from "./losses.ts";
import { chunksText, findNode, namesOf } from "./refusals.ts";
import { standingsIn } from "./standing.ts";
import { listNodes, nodeIntent } from "./tables.ts";

type StoredDrillKind = "stop" | "partition" | "slow" | "corrupt";

/** The stored name of each `holdfast.fleet.v1.DrillKind`. */
const drillKinds = new Map<number, StoredDrillKind>([
  [DrillKind.STOP, "stop"],
  [DrillKind.PARTITION, "partition"],
  [DrillKind.SLOW, "slow"],
  [DrillKind.CORRUPT, "corrupt"],
]);
const durationMsMin = 5000;
const durationMsMax = hourMs;

type StartDrill = AdminCommandOf<"startDrill">;

/**
 * A request to start a drill. `candidateChunkIds` lists the chunks from which a "corrupt" drill chooses one to damage.
 */
export interface WantedDrill extends StartDrill {
  readonly candidateChunkIds: readonly number[];
}

/**
 * Starts a drill. It is refused with `precondition` if the node is already in a drill, or if the drill would put data
 * or writes at risk. Other errors: `notFound`, `invalidArgument`.
 */
export function decideStartDrill(tables: TableReader, wanted: WantedDrill, context: DecideContext): DecideResult {
  const { nodeId, durationMs, delayMs } = wanted;
  const found = findNode(tables, nodeId);
  if (!found.ok) return found;
  const drillKind = drillKinds.get(wanted.kind);
  if (drillKind === undefined)
    return refuse("invalidArgument", "A drill must be a stop, a partition, a slow disk or a damaged replica.");
  if (durationMs < durationMsMin || durationMs > durationMsMax)
    return refuse("invalidArgument", "A drill must last between 5 s and 1 hour.");
  const isSlow = drillKind === "slow";
  if (isSlow && (delayMs < 1 || delayMs > drillDelayMsMax))
    return refuse("invalidArgument", "The delay of a slow disk must be between 1 ms and 10 s.");
  const obstacle = obstacleOf(tables, { nodeId, name: found.value.name, drillKind }, context);
  if (obstacle !== undefined) return obstacle;
  const chunkId = drillKind === "corrupt" ? pickVictim(tables, wanted, context) : 0;
  if (chunkId === undefined) {
    return refuse(
      "precondition",
      `No replica on ${found.value.name} can be damaged safely, because none of its chunks has a replica or a complete stripe on other online nodes.`,
    );
  }
  const drillId = nextId(tables, "drill");
  const endsAtMs = context.atMs + durationMs;
  return ok({
    events: [{ kind: "drillStarted", drillId, nodeId, drillKind, endsAtMs, delayMs: isSlow ? delayMs : 0, chunkId }],
    outcome: { fleet: { drillId, joinTokenId: 0 } },
  });
}

/**
 * Ends the drill with the id `drillId`. If `drillId` is 0, it ends all drills on the node `nodeId`. If both ids are 0,
 * it ends every drill.
 */
export function decideStopDrill(
  tables: TableReader,
  request: { readonly drillId: number; readonly nodeId: number },
): DecideResult {
  const isSelected = (drill: DrillRow): boolean => {
    if (request.drillId !== 0) return drill.drillId === request.drillId;
    return request.nodeId === 0 || drill.nodeId === request.nodeId;
  };
  const running = listDrills(tables).filter(isSelected);
  const events = running.map(({ drillId }) => ({ kind: "drillEnded" as const, drillId, reason: "stopped" }));
  return ok({ events, outcome: {} });
}

/** Ends the drills that have expired. */
export function decideExpireDrills(tables: TableReader, atMs: number): Decision {
  const over = listDrills(tables).filter((drill) => drill.endsAtMs <= atMs);
  const events = over.map(({ drillId }) => ({ kind: "drillEnded" as const, drillId, reason: "expired" }));
  return { events, outcome: {} };
}

function obstacleOf(
  tables: TableReader,
  drill: { readonly nodeId: number; readonly name: string; readonly drillKind: StoredDrillKind },
  context: DecideContext,
): Refused | undefined {
  const { nodeId, name } = drill;
  const [running] = drillsOf(tables, nodeId);
  if (running !== undefined) {
    return refuse(
      "precondition",
      `Drill ${running.drillId} (${running.drillKind}) is already running on ${name}. Stop it, or wait until it finishes.`,
    );
  }
  if (context.nodes.get(nodeId)?.liveness !== "live")
    return refuse("precondition", `${name} is not responding, so a drill can't start on it. Wait until it is online.`);
  if (!cutsOff(drill)) return undefined;
  const other = listDrills(tables).find(cutsOff);
  if (other !== undefined) {
    return refuse(
      "precondition",
      `Drill ${other.drillId} (${other.drillKind}) has cut off ${namesOf(tables, [other.nodeId])}, and only one node can be cut off at a time. Stop that drill first.`,
    );
  }
  const losses = countLosses(tables, nodeId, (id) => isReadable(tables, id, context));
  if (losses.lastReplicasCount > 0) {
    return refuse(
      "precondition",
      `${chunksText(losses.lastReplicasCount)} would have no readable replica while ${name} is cut off. Wait until repair has finished.`,
    );
  }
  const writable = listNodes(tables).filter(
    (row) => row.nodeId !== nodeId && row.intent === nodeIntent.active && isReadable(tables, row.nodeId, context),
  );
  const needed = Math.min(context.writeCopiesMin, replicationOf(tables));
  if (writable.length >= needed) return undefined;
  return refuse(
    "precondition",
    `Writes would stop while ${name} is cut off: they need ${needed} other nodes that are online and active, but there ${writable.length === 1 ? "is 1" : `are ${writable.length}`}.`,
  );
}

/**
 * Returns the candidate that is best protected without its replica on the node, or undefined if none could be repaired. A
 * stripe must have all its other members, because the repair reads most of them.
 */
function pickVictim(tables: TableReader, wanted: WantedDrill, context: DecideContext): number | undefined {
  let best: { readonly chunkId: number; readonly others: number } | undefined;
  // The damage of a running drill may not have been noticed yet, so the log can still list the replica as intact.
  const damaged = listDrills(tables).filter(({ drillKind }) => drillKind === "corrupt");
  for (const chunkId of wanted.candidateChunkIds) {
    const row = tables.get(chunkTable, [chunkId]);
    if (row === undefined || !isHeld(row) || !row.confirmedNodeIds.includes(wanted.nodeId)) continue;
    const isRelated = (drill: DrillRow): boolean =>
      drill.chunkId === chunkId ||
      (row.stripeId !== undefined && tables.get(chunkTable, [drill.chunkId])?.stripeId === row.stripeId);
    if (damaged.some(isRelated)) continue;
    const remaining = withoutReplica(copySetOf(tables, chunkId, row), wanted.nodeId);
    const isUp = (other: number): boolean => other !== wanted.nodeId && isReadable(tables, other, context);
    if (remaining.stripe?.others.some((member) => !member.some(isUp)) === true) continue;
    const others = failuresLeft(remaining, isUp) + 1;
    if (others > (best?.others ?? 0)) best = { chunkId, others };
  }
  return best?.chunkId;
}

/** Whether the node's replicas can be read now, and no drill cuts it off. */
function isReadable(tables: TableReader, nodeId: number, context: DecideContext): boolean {
  if (!standingsIn(tables).counts(nodeId) || context.nodes.get(nodeId)?.liveness !== "live") return false;
  return !drillsOf(tables, nodeId).some(cutsOff);
}
