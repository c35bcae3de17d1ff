/** Decides which chunks form a stripe, which replica each of them keeps, and which nodes store the parity. */
import { stripeShapeOf, sumOf, type StorageClass, type StripeShape } from "@holdfast/base";
import { countMachines, placementObstacle, type KeptChunk } from "@holdfast/domain/cluster";
import { isReliable, type ReplicaNode } from "../replication/replica-node.ts";
import { hasReserveFor } from "../replication/stripe-room.ts";
import { stripeGroups } from "./groups.ts";

/** A chunk that should join a stripe. */
export interface Candidate {
  readonly chunkId: number;
  readonly lengthBytes: number;
  /** The nodes with a confirmed replica. */
  readonly nodeIds: readonly number[];
}

export interface StripingView {
  readonly candidates: readonly Candidate[];
  readonly nodes: readonly ReplicaNode[];
  readonly shape: StripeShape;
  readonly chunkSizeBytes: number;
}

export interface PlannedStripe {
  readonly data: readonly KeptChunk[];
  readonly parityNodeIds: readonly number[];
}

/** A group of nodes, with the candidates that have a replica in it. The longest candidates come first. */
interface Group {
  readonly nodes: readonly ReplicaNode[];
  /** The nodes that could store parity only in the reserve of their disk. */
  readonly full: readonly ReplicaNode[];
  readonly candidates: Set<Candidate>;
}

/** The most candidates that are examined for one stripe. Later ones are shorter, and would need more padding. */
const lookAheadMax = 128;

/**
 * Joins candidates of similar length into stripes, because parity is as long as the longest data chunk. No data chunk
 * is moved: each keeps one of the replicas that it already has. Candidates that fit into no stripe are left out.
 */
export function planStripes({ candidates, nodes, shape, chunkSizeBytes }: StripingView): readonly PlannedStripe[] {
  const { dataCount, parityCount } = shape;
  const groups = stripeGroups(nodes.filter(isFit), dataCount + parityCount).map((members): Group => {
    const full = members.filter((node) => placementObstacle(node, chunkSizeBytes) !== undefined);
    return { nodes: members, full, candidates: new Set() };
  });
  const memberships = groups.flatMap((group) => group.nodes.map(({ nodeId }) => ({ nodeId, group })));
  const byNode = Map.groupBy(memberships, ({ nodeId }) => nodeId);
  const byCandidate = new Map(
    candidates.map((candidate) => {
      const own = new Set<Group>();
      for (const nodeId of candidate.nodeIds) for (const { group } of byNode.get(nodeId) ?? []) own.add(group);
      return [candidate, [...own]];
    }),
  );
  const groupsOf = (candidate: Candidate): readonly Group[] => byCandidate.get(candidate) ?? [];
  const open = new Set(
    candidates.toSorted((one, other) => other.lengthBytes - one.lengthBytes || one.chunkId - other.chunkId),
  );
  for (const candidate of open) for (const group of groupsOf(candidate)) group.candidates.add(candidate);
  const close = (candidate: Candidate): void => {
    open.delete(candidate);
    for (const group of groupsOf(candidate)) group.candidates.delete(candidate);
  };
  const plannedBytes = new Map<number, number>();
  const fillOf = (group: Group): number =>
    sumOf(group.nodes, (node) => (node.heldBytes + (plannedBytes.get(node.nodeId) ?? 0)) / (node.capacityBytes || 1));
  const stripes: PlannedStripe[] = [];
  for (const longest of open) {
    const emptiestFirst = groupsOf(longest)
      .map((group) => ({ group, fill: fillOf(group) }))
      .sort((one, other) => one.fill - other.fill);
    const found = emptiestFirst.reduce<Formed | undefined>(
      (first, { group }) => first ?? formStripe(group, dataCount),
      undefined,
    );
    for (const member of found?.members ?? [longest]) close(member);
    if (found === undefined) continue;
    stripes.push(found.stripe);
    const add = (nodeId: number, bytes: number) => plannedBytes.set(nodeId, (plannedBytes.get(nodeId) ?? 0) + bytes);
    for (const { nodeIds, lengthBytes } of found.members) for (const nodeId of nodeIds) add(nodeId, -lengthBytes);
    for (const { nodeId } of found.group.nodes) add(nodeId, longest.lengthBytes);
  }
  return stripes;
}

/** A few candidates are left over after every pass. They wait for new uploads instead of forming narrow stripes. */
const crowdedCandidatesMin = 8;

/**
 * Plans narrower stripes for candidates that fit into no stripe of the full width. This happens if some machines are
 * full, or if the candidates were written before most machines were added. Such stripes are widened when that is possible.
 */
export function planNarrowStripes(
  view: Omit<StripingView, "shape"> & { readonly storageClass: StorageClass },
): readonly PlannedStripe[] {
  const { candidates, nodes, storageClass, chunkSizeBytes } = view;
  const usable = nodes.filter((node) => placementObstacle(node, chunkSizeBytes) === undefined);
  const widest = stripeShapeOf(storageClass, countMachines(nodes.filter((node) => node.isActive)));
  const shape = stripeShapeOf(storageClass, countMachines(usable));
  if (widest === undefined || shape === undefined) return [];
  const holderIds = new Set(candidates.flatMap(({ nodeIds }) => nodeIds));
  const holderCount = countMachines(usable.filter(({ nodeId }) => holderIds.has(nodeId)));
  const dataCount = candidates.length < crowdedCandidatesMin ? shape.dataCount : Math.min(shape.dataCount, holderCount);
  if (dataCount < 2 || dataCount >= widest.dataCount) return [];
  return planStripes({ candidates, nodes: usable, shape: { ...shape, dataCount }, chunkSizeBytes });
}

/** Counts the active nodes that are not full. If this number rises, chunks that fitted into no stripe may now fit. */
export function countCandidateNodes(nodes: readonly ReplicaNode[], chunkSizeBytes: number): number {
  return nodes.filter((node) => node.isActive && placementObstacle(node, chunkSizeBytes) !== "full").length;
}

interface Formed {
  readonly stripe: PlannedStripe;
  readonly members: readonly Candidate[];
  readonly group: Group;
}

/** Returns a stripe that begins with the group's longest candidate, or undefined if there is none. */
function formStripe(group: Group, dataCount: number): Formed | undefined {
  const members: Candidate[] = [];
  let examinedCount = 0;
  for (const candidate of group.candidates) {
    if (++examinedCount > lookAheadMax) break;
    const openCount = dataCount - members.length - 1;
    const joined = [...members, candidate];
    const unfit = group.full.filter((node) => !gainsRoom(node, joined));
    const choices = [...keptNodeChoices(group, joined)].filter(
      (keptIds) => openCount > 0 || unfit.every(({ nodeId }) => keptIds.includes(nodeId)),
    );
    if (choices.length === 0 && members.length === 0) break;
    if (choices.length === 0) continue;
    members.push(candidate);
    if (openCount > 0) continue;
    // A node that already has some of the data chunks computes the parity from its own disk.
    const localReadsOf = ({ parityNodeIds }: PlannedStripe): number =>
      sumOf(members, ({ nodeIds }) => nodeIds.filter((nodeId) => parityNodeIds.includes(nodeId)).length);
    const [stripe] = rotated(choices, candidate.chunkId)
      .map((keptIds) => ({
        data: members.map(({ chunkId }, position) => ({ chunkId, nodeId: keptIds[position] ?? 0 })),
        parityNodeIds: group.nodes.map(({ nodeId }) => nodeId).filter((nodeId) => !keptIds.includes(nodeId)),
      }))
      .sort((one, other) => localReadsOf(other) - localReadsOf(one));
    return stripe && { stripe, members, group };
  }
  return undefined;
}

/** A full node may store parity in its reserve if it then deletes at least as many bytes of the stripe's replicas. */
function gainsRoom(node: ReplicaNode, members: readonly Candidate[]): boolean {
  const parityBytes = members[0]?.lengthBytes ?? 0;
  const freedBytes = sumOf(members, ({ nodeIds, lengthBytes }) => (nodeIds.includes(node.nodeId) ? lengthBytes : 0));
  return freedBytes >= parityBytes && hasReserveFor(node, parityBytes);
}

function isFit(node: ReplicaNode): boolean {
  return isReliable(node) && node.isWritable;
}

/** Yields every way in which the members can each keep a replica on a different node of the group. */
function* keptNodeChoices(group: Group, members: readonly Candidate[]): Generator<readonly number[]> {
  const last = members.at(-1);
  if (last === undefined) return yield [];
  for (const keptIds of keptNodeChoices(group, members.slice(0, -1)))
    for (const { nodeId } of group.nodes)
      if (last.nodeIds.includes(nodeId) && !keptIds.includes(nodeId)) yield [...keptIds, nodeId];
}

/** Varies the order of equally good choices, so that parity, which is rarely read, is spread over all nodes. */
function rotated<T>(choices: readonly T[], chunkId: number): readonly T[] {
  const start = (Math.imul(chunkId, 0x9e3779b1) >>> 8) % choices.length;
  return [...choices.slice(start), ...choices.slice(0, start)];
}
