import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import {
  GetMasterStatusResponseSchema,
  GetSealingKeysResponseSchema,
  GetStateHashesResponseSchema,
  ListAccountHistoryResponseSchema,
  ListEventsResponseSchema,
  LoggedEventSchema,
  QueryService,
  type GetClusterStatusResponse,
  type GetMasterStatusResponse,
  type GetTreeRequest,
  type GetTreeResponse,
  type ListEventsRequest,
  type ListEventsResponse,
} from "@holdfast/proto/master/v1/master";
import type { Master } from "@holdfast/proto/model/v1/model";
import type { RaftNode } from "@holdfast/raft";
import { serve, type CallContext, type ServedService, type ServiceHandlers } from "@holdfast/rpc";
import type { Clock, KeyValueStore } from "@holdfast/runtime";
import { readProgress } from "../application/fold-entry.ts";
import type { StateHashes } from "../application/state-hashes.ts";
import {
  getAppPassword,
  getAuthenticator,
  getSession,
  getSignIn,
  getUser,
  listAppPasswords,
  listPasskeys,
  listKeptMessages,
  listSessions,
  listUsers,
  type AccountRead,
} from "../application/queries/account-queries.ts";
import { getEntry, listFolder, listTrash, resolvePath } from "../application/queries/entry-queries.ts";
import {
  findDamagedPack,
  getFileLayout,
  getUpload,
  listSparsePacks,
  listUploads,
  type RankPlaces,
} from "../application/queries/file-queries.ts";
import { markUnreadable, type Markable } from "../application/queries/mark-unreadable.ts";
import { getTree } from "../application/queries/tree-query.ts";
import { getArchive, getUsage, listLargest } from "../application/queries/usage-queries.ts";
import { getCopy, listVersions } from "../application/queries/version-queries.ts";
import type { ReadGate } from "../application/read-gate.ts";
import type { InPlacePlan } from "../domain/files/content/in-place.ts";
import { clusterTable } from "../domain/kernel/state.ts";
import { readerOf, type TableReader } from "../domain/store/tables.ts";
import { messageOf } from "@holdfast/proto/plain";
import { incidentsOf } from "../projections/account-history.ts";
import { findClusterBatches, listBatches, type ListedBatch } from "../projections/event-log.ts";
import type { NameIndex } from "../projections/search/name-index.ts";
import { search } from "../projections/search/search.ts";
import { inSlices } from "./fleet-query/in-slices.ts";
import { pageLimit, requestInteger } from "../domain/kernel/request.ts";

export interface QueryServiceOptions {
  readonly raft: RaftNode;
  readonly gate: ReadGate;
  readonly store: KeyValueStore;
  readonly clock: Clock;
  /** This machine's clock, uncorrected, for comparison by other masters. */
  readonly machine: Pick<Clock, "wallMs">;
  readonly hashes: Pick<StateHashes, "list" | "listDigests">;
  readonly names: NameIndex;
  /** The current state of this master. */
  readonly self: () => Master;
  readonly rankPlaces: RankPlaces;
  readonly planInPlace: (skippedPackIds: readonly number[]) => InPlacePlan;
  /** May be a second old. */
  readonly hasUnreadableChunks: () => Promise<boolean>;
  /** Bytes of files that the cluster can still store. */
  readonly freeBytes: (tables: TableReader) => number;
  /** Gives other work a turn. */
  readonly pause: () => Promise<void>;
  readonly sealingKeys: readonly Uint8Array[];
  readonly clusterStatus: (signal: AbortSignal) => Promise<GetClusterStatusResponse>;
}

/** Ways to answer once the tables are as fresh as a request wants them. */
function createReads(options: QueryServiceOptions, tables: TableReader) {
  const read = async <T>(request: Read, context: CallContext, answer: (read: AccountRead) => T): Promise<T> => {
    const atLeastIndex = requestInteger(request.atLeastIndex, "at_least_index");
    await options.gate.pass({ atLeastIndex, signal: context.signal });
    const progress = readProgress(tables);
    const nowMs = Math.max(options.clock.wallMs(), progress.atMs);
    return answer({ index: BigInt(progress.appliedIndex), nowMs });
  };
  const readInSlices = async <T>(request: Read, context: CallContext, steps: (read: AccountRead) => Steps<T>) =>
    inSlices(await read(request, context, steps), { pause: options.pause, signal: context.signal });
  /** Marks the files in an answer that can't be read. That costs nothing while the cluster has none. */
  const marked = async <T>(
    answering: Promise<T>,
    filesOf: (answer: T) => readonly (Markable | undefined)[],
    { signal }: CallContext,
  ): Promise<T> => {
    const answer = await answering;
    if (await options.hasUnreadableChunks())
      await inSlices(markUnreadable(tables, filesOf(answer)), { pause: options.pause, signal });
    return answer;
  };
  return { read, readInSlices, marked };
}

type ListingName = "getEntry" | "resolvePath" | "listFolder" | "listTrash" | "getTree" | "listVersions" | "search";

/** The queries whose answers say which files can't be read. */
function createListingQueries(
  options: QueryServiceOptions,
  tables: TableReader,
): Pick<ServiceHandlers<typeof QueryService>, ListingName> {
  const { read, readInSlices, marked } = createReads(options, tables);
  return {
    getEntry: (request, context) =>
      marked(
        read(request, context, ({ index }) => getEntry(tables, request, index)),
        ({ entry }) => [entry],
        context,
      ),
    resolvePath: (request, context) =>
      marked(
        read(request, context, ({ index }) => resolvePath(tables, request, index)),
        ({ entry }) => [entry],
        context,
      ),
    listFolder: (request, context) =>
      marked(
        read(request, context, ({ index }) => listFolder(tables, request, index)),
        ({ entries }) => entries,
        context,
      ),
    listTrash: (request, context) =>
      marked(
        read(request, context, ({ index }) => listTrash(tables, request, index)),
        ({ entries }) => entries,
        context,
      ),
    getTree: (request, context) => marked(readTree(options, request, context), ({ entries }) => entries, context),
    listVersions: (request, context) =>
      marked(
        read(request, context, () => listVersions(tables, request)),
        ({ versions }) => versions,
        context,
      ),
    search: (request, context) =>
      marked(
        readInSlices(request, context, () => search(tables, options.names, request)),
        ({ entries }) => entries.map(({ entry }) => entry),
        context,
      ),
  };
}

/** Answers queries. An answer that is not computed in slices shows the state at one log index. */
export function createQueryService(options: QueryServiceOptions): ServedService {
  const tables = readerOf(options.store);
  const { read, readInSlices } = createReads(options, tables);
  return serve(QueryService, {
    ...createListingQueries(options, tables),
    getArchive: (request, context) => read(request, context, ({ nowMs }) => getArchive(tables, request, nowMs)),
    getUsage: (request, context) =>
      read(request, context, (now) => getUsage(tables, request, { ...now, freeBytes: options.freeBytes(tables) })),
    listLargest: (request, context) => read(request, context, ({ index }) => listLargest(tables, request, index)),
    getCopy: (request, context) => read(request, context, () => getCopy(tables, request)),
    getFileLayout: (request, context) =>
      read(request, context, ({ index }) => getFileLayout(tables, request, { index, rankPlaces: options.rankPlaces })),
    listSparsePacks: (request, context) =>
      read({ atLeastIndex: 0n }, context, () => listSparsePacks(tables, request, options)),
    findDamagedPack: async (request, context) =>
      read({ atLeastIndex: 0n }, context, () => findDamagedPack(options.store, request, options.rankPlaces)),
    getUpload: (request, context) =>
      read(request, context, (now) => getUpload(tables, request, { ...now, rankPlaces: options.rankPlaces })),
    listUploads: (request, context) => read(request, context, ({ nowMs }) => listUploads(tables, request, nowMs)),
    getUser: (request, context) => read(request, context, (now) => getUser(tables, request, now)),
    listUsers: (request, context) => readInSlices(request, context, (now) => listUsers(tables, request, now)),
    getSession: (request, context) => read(request, context, (now) => getSession(tables, request, now)),
    listSessions: (request, context) => read(request, context, (now) => listSessions(tables, request, now)),
    getSealingKeys: async () => {
      if (options.sealingKeys.length === 0) throw noSealingKeys();
      return create(GetSealingKeysResponseSchema, { keys: [...options.sealingKeys] });
    },
    getAppPassword: (request, context) => read(request, context, (now) => getAppPassword(tables, request, now)),
    listPasskeys: (request, context) => read(request, context, () => listPasskeys(tables, request)),
    listAppPasswords: (request, context) => read(request, context, (now) => listAppPasswords(tables, request, now)),
    listAccountHistory: (request, context) =>
      read(request, context, ({ index, nowMs }) => {
        const incidents = incidentsOf(tables, requestInteger(request.userId, "user_id"), nowMs);
        return messageOf(ListAccountHistoryResponseSchema, { incidents, index: Number(index) });
      }),
    getSignIn: (request, context) => read(request, context, (now) => getSignIn(tables, request, now)),
    getAuthenticator: (request, context) => read(request, context, () => getAuthenticator(tables, request)),
    listKeptMessages: (request, context) => read(request, context, (now) => listKeptMessages(tables, now)),
    getClusterStatus: (_request, context) => options.clusterStatus(context.signal),
    listEvents: async (request, context) => {
      if (!request.isClusterOnly) return read({ atLeastIndex: 0n }, context, () => listEvents(tables, request));
      await read({ atLeastIndex: 0n }, context, () => undefined);
      const afterIndex = requestInteger(request.afterIndex, "after_index");
      const found = findClusterBatches(tables, { afterIndex, eventsMin: eventLimit(request) });
      return eventsToWire(await inSlices(found, { pause: options.pause, signal: context.signal }));
    },
    getMasterStatus: async () => masterStatus(options, tables),
    getStateHashes: async () =>
      create(GetStateHashesResponseSchema, {
        hashes: options.hashes.list().map(({ index, stateHash }) => ({ index: BigInt(index), stateHash })),
        digests: options.hashes.listDigests().map(({ index, stateHash }) => ({ index: BigInt(index), stateHash })),
      }),
  });
}

async function readTree(
  { gate, store, pause }: QueryServiceOptions,
  request: GetTreeRequest,
  { signal }: CallContext,
): Promise<GetTreeResponse> {
  await gate.pass({ atLeastIndex: requestInteger(request.atLeastIndex, "at_least_index"), signal });
  const view = await store.snapshot();
  try {
    const frozen = readerOf(view);
    return await inSlices(getTree(frozen, request, BigInt(readProgress(frozen).appliedIndex)), { pause, signal });
  } finally {
    await view.close();
  }
}

function noSealingKeys(): HoldfastError {
  const message =
    "This cluster has no secret of its own, so it can't keep codes and keys of people safe. Nothing was changed. Start the masters with --authority-file or --join-secret-file.";
  return new HoldfastError("precondition", message);
}

type Steps<T> = Generator<undefined, T, undefined>;

interface Read {
  readonly atLeastIndex: bigint;
}

function eventLimit({ limit }: ListEventsRequest): number {
  return pageLimit(limit, { whenZero: 100, max: 1000 });
}

function listEvents(tables: TableReader, request: ListEventsRequest): ListEventsResponse {
  const beforeIndex = requestInteger(request.beforeIndex, "before_index");
  return eventsToWire(listBatches(tables, { beforeIndex, eventsMin: eventLimit(request) }));
}

/** Batches are never split: the next page continues before the index of the last one, so this batch must be complete. */
function eventsToWire(batches: readonly ListedBatch[]): ListEventsResponse {
  const events = [];
  for (const batch of batches) {
    const { index, atMs, actor } = batch;
    for (const [position, { type, summary }] of [...batch.items.entries()].toReversed()) {
      const drillId = BigInt(batch.drillIds[position] ?? 0);
      events.push(
        create(LoggedEventSchema, { index: BigInt(index), atMs: BigInt(atMs), actor, type, summary, drillId }),
      );
    }
  }
  return create(ListEventsResponseSchema, { events });
}

function masterStatus(options: QueryServiceOptions, tables: TableReader): GetMasterStatusResponse {
  const status = options.raft.status();
  const progress = readProgress(tables);
  return create(GetMasterStatusResponseSchema, {
    master: options.self(),
    leaderId: status.leader ?? 0,
    isReadyLeader: status.isReadyLeader,
    clusterId: tables.get(clusterTable, [])?.clusterId ?? "",
    stateHash: progress.stateHash,
    clockMs: BigInt(Math.floor(options.machine.wallMs())),
  });
}
