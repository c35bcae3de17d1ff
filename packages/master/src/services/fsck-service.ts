import { create } from "@bufbuild/protobuf";
import { bucketCount, generationMax, HoldfastError, ok } from "@holdfast/base";
import { applyEventRules } from "@holdfast/domain";
import {
  decideFreeOrphans,
  findNode,
  hasExposedChunks,
  isAway,
  isOrphan,
  isRestoring,
  isUnexplained,
  knownVersionCounter,
  listMachines,
  listNodes,
  replicasCount,
  unreadableSets,
  type NodeRow,
} from "@holdfast/domain/cluster";
import { decideGiveUp } from "@holdfast/domain/files";
import { mayRestoreAgain, readCounter } from "@holdfast/domain/kernel";
import { readerOf } from "@holdfast/domain/store";
import { freedAtOnceMax, givenUpAtOnceMax } from "@holdfast/proto/fsck-paging";
import {
  FreeOrphansRequestSchema,
  FreeOrphansResponseSchema,
  FsckService,
  GetFsckStatusResponseSchema,
  GiveUpRequestSchema,
  GiveUpResponseSchema,
  ListOrphansResponseSchema,
  OrphanSchema,
  type FreeOrphansRequest,
  type FreeOrphansResponse,
  type GetFsckStatusResponse,
  type GiveUpRequest,
  type GiveUpResponse,
  type ListOrphansRequest,
  type ListOrphansResponse,
} from "@holdfast/proto/fsck/v1/fsck";
import { plainOf } from "@holdfast/proto/plain";
import { serve, type CallContext, type ServedService } from "@holdfast/rpc";
import type { KeyValueStore, Timers } from "@holdfast/runtime";
import type { ReadGate } from "../application/read-gate.ts";
import type { Submitter } from "../application/submission.ts";
import type { ReplicaSearch } from "../controllers/replica-search/replica-search.ts";
import type { CopySetSource } from "../indexes/copy-set-index.ts";
import { countChunks } from "../observed/count-chunks.ts";
import type { FleetObserver } from "../observed/fleet-observer.ts";
import { requireLeader, type Leadership } from "../observed/leadership.ts";
import type { MachineObserver } from "../observed/machine-observer.ts";
import { nodeToWire } from "../observed/node-to-wire.ts";
import type { Fleet } from "./fleet-service.ts";
import { listUnreadable } from "./fsck/list-unreadable.ts";
import { stillChecking, whyOrphansAreKept } from "./fsck/orphans-kept.ts";

export interface FsckServiceOptions {
  readonly store: KeyValueStore;
  readonly copySets: CopySetSource;
  readonly search: Pick<ReplicaSearch, "pendingNodeNames" | "listReplicas">;
  readonly machines: MachineObserver;
  readonly observer: FleetObserver;
  readonly fleet: Pick<Fleet, "pollFileCheck">;
  readonly submitter: Submitter;
  readonly leadership: Leadership;
  readonly gate: ReadGate;
  readonly timers: Timers;
}

/** A page of orphans ends after the inventory bucket in which it reaches one of these limits. */
const pageBucketsMax = 32;
const pageReplicasMax = 10_000;
const checkIdLengthMax = 64;

/** Serves `holdfast admin fsck`. It keeps no state between calls, so any leader can continue a listing. */
export function createFsckService(options: FsckServiceOptions): ServedService {
  const { leadership, gate, store, timers } = options;
  const asLeader =
    <Request, Response>(answer: (request: Request, signal: AbortSignal) => Promise<Response>) =>
    async (request: Request, { signal }: CallContext): Promise<Response> => {
      requireLeader(leadership);
      await gate.pass({ atLeastIndex: 0, signal });
      return answer(request, signal);
    };
  return serve(FsckService, {
    getFsckStatus: asLeader(({ includeAway, checkId }) => getStatus(options, includeAway, checkId)),
    listUnreadable: asLeader(async ({ cursor }, signal) => {
      const setKeys = await unreadableSetKeys(options);
      return listUnreadable({ store, setKeys, pause: () => timers.sleep(0, signal) }, cursor);
    }),
    listOrphans: asLeader((request) => listOrphans(options, request)),
    giveUp: asLeader((request) => giveUp(options, request)),
    freeOrphans: asLeader((request) => freeOrphans(options, request)),
  });
}

async function unreadableSetKeys({ store, copySets }: FsckServiceOptions): Promise<readonly string[]> {
  return unreadableSets(readerOf(store), await copySets.sets()).map(({ key }) => key);
}

async function getStatus(
  options: FsckServiceOptions,
  includeAway: boolean,
  checkId = "",
): Promise<GetFsckStatusResponse> {
  const tables = readerOf(options.store);
  if (isRestoring(tables))
    throw new HoldfastError(
      "precondition",
      "Files are still being restored from the off-site backup, so it is too early to check for lost files. To see the progress, run: holdfast admin health",
    );
  // The leader has to list the replicas of every node, and would wait for each connection to time out.
  const { reachability } = options.observer;
  const failure = reachability.reasonOf("host", reachability.leaderHost);
  if (failure !== undefined)
    throw new HoldfastError(
      "precondition",
      `The files can't be checked, because ${failure}. Check the firewalls between the machines, and then try again.`,
    );
  const check = { checkId: checkId.slice(0, checkIdLengthMax), isFull: true };
  const unchecked = listNodes(tables).filter(
    (node) => checkId !== "" && replicasCount(node) && !options.fleet.pollFileCheck(node.nodeId, check),
  );
  const searchedNames = await options.search.pendingNodeNames();
  const checkingNodeNames = [...new Set([...unchecked.map(({ name }) => name), ...searchedNames])];
  const hasUnreadableChunks = (await unreadableSetKeys(options)).length > 0;
  const nodes = listNodes(tables);
  const machines = listMachines(tables).map(({ machineId, name }) => {
    const versionId = options.machines.conditionOf(machineId)?.earlierLabelsVersionId;
    return {
      name,
      isAway: options.machines.livenessOf(machineId) === "away",
      earlierLabelsVersionId: versionId === undefined ? undefined : Number(versionId),
    };
  });
  const view = {
    mayRestoreAgain: mayRestoreAgain(tables),
    checkingNodeNames,
    hasUnreadableChunks,
    hasExposedChunks: hasExposedChunks(tables, await options.copySets.sets()),
    awayNodeNames: nodes.filter(isAway).map(({ name }) => name),
    machines,
    knownVersionId: readCounter(tables, knownVersionCounter),
  };
  const named = (row: NodeRow) => {
    const { nodeId, name, unreachableReason } = nodeToWire(row, tables, options.observer);
    return { nodeId, name, unreachableReason };
  };
  const hasLostFiles = ({ nodeId }: NodeRow): boolean =>
    options.observer.lastReport(nodeId)?.details?.disks.some(({ lostFileCount = 0 }) => lostFileCount > 0) === true;
  return create(GetFsckStatusResponseSchema, {
    checkingNodes: checkingNodeNames,
    reducedChunkCount: countChunks(await options.copySets.sets(), tables).under,
    nodesWithLostFiles: nodes.filter((node) => replicasCount(node) && hasLostFiles(node)).map(({ name }) => name),
    unavailableDisks: nodes
      .filter(replicasCount)
      .flatMap(({ name, unavailableDisks = [] }) => unavailableDisks.map((path) => `${name}:${path}`)),
    runningNodes: nodes.filter(replicasCount).map(named),
    awayNodes: nodes.filter(isAway).map(named),
    orphansKeptReason: whyOrphansAreKept(view, includeAway) ?? "",
  });
}

async function listOrphans(
  { store, search }: FsckServiceOptions,
  { nodeId, firstBucket }: ListOrphansRequest,
): Promise<ListOrphansResponse> {
  const tables = readerOf(store);
  const node = requireNode(store, nodeId);
  const page = create(ListOrphansResponseSchema);
  // Skip a node that has gone offline since the caller chose it, because the node would never respond. The fsck status
  // lists the node as offline.
  if (!replicasCount(node)) return page;
  let replicaCount = 0;
  for (let bucket = firstBucket; bucket < bucketCount; bucket++) {
    if (bucket - firstBucket >= pageBucketsMax || replicaCount >= pageReplicasMax)
      return { ...page, nextBucket: bucket };
    for await (const { chunkId, generation, lengthBytes } of search.listReplicas(node, bucket)) {
      replicaCount++;
      const orphan = {
        chunkId: BigInt(chunkId),
        generation,
        lengthBytes,
        isUnexplained: isUnexplained(tables, chunkId),
      };
      if (orphan.isUnexplained || isOrphan(tables, nodeId, chunkId)) page.orphans.push(create(OrphanSchema, orphan));
    }
  }
  return page;
}

async function giveUp({ search, submitter }: FsckServiceOptions, request: GiveUpRequest): Promise<GiveUpResponse> {
  const wanted = plainOf(GiveUpRequestSchema, request);
  requireAtMost(wanted.versionIds.length + wanted.uploadChunkIds.length, givenUpAtOnceMax);
  const pending = await search.pendingNodeNames();
  if (pending.length > 0) throw new HoldfastError("precondition", `${stillChecking(pending)} Nothing was changed.`);
  let response = create(GiveUpResponseSchema);
  await submitter.submit({
    actor: wanted.actor,
    decide: (tables) => {
      const { events, ...counts } = decideGiveUp(tables, wanted);
      response = create(GiveUpResponseSchema, counts);
      return applyEventRules(tables, { events, outcome: {} });
    },
  });
  return response;
}

async function freeOrphans(options: FsckServiceOptions, request: FreeOrphansRequest): Promise<FreeOrphansResponse> {
  const wanted = plainOf(FreeOrphansRequestSchema, request);
  requireAtMost(wanted.orphans.length, freedAtOnceMax);
  requireNode(options.store, wanted.nodeId);
  const isValid = ({ chunkId, generation }: (typeof wanted.orphans)[number]): boolean =>
    chunkId > 0 && generation > 0 && generation <= generationMax;
  if (!wanted.orphans.every(isValid))
    throw new HoldfastError(
      "invalidArgument",
      "Send orphans exactly as ListOrphans returns them. Nothing was changed.",
    );
  const { orphansKeptReason } = await getStatus(options, wanted.includeAway);
  if (orphansKeptReason !== "") throw new HoldfastError("precondition", `${orphansKeptReason} Nothing was changed.`);
  const { events } = await options.submitter.submit({
    actor: wanted.actor,
    decide: (tables, context) => ok({ events: decideFreeOrphans(tables, wanted, context), outcome: {} }),
  });
  return create(FreeOrphansResponseSchema, { freedCount: events.filter(({ kind }) => kind === "trimOrdered").length });
}

function requireNode(store: KeyValueStore, nodeId: number): NodeRow {
  const found = findNode(readerOf(store), nodeId);
  if (!found.ok) throw new HoldfastError("notFound", found.error.message);
  return found.value;
}

function requireAtMost(count: number, max: number): void {
  if (count > max)
    throw new HoldfastError("invalidArgument", `A request may contain at most ${max} items. Nothing was changed.`);
}
