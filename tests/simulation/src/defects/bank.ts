import type { Defect, Patch } from "@holdfast/tests-defects";

/** A defect that can be planted into Holdfast, with a description. */
export interface PlantedDefect extends Defect {
  /** Describes the faulty behaviour. */
  readonly what: string;
}

type PatchIn = (file: string, find: string, replace: string) => Patch;
const inFolder =
  (folder: string): PatchIn =>
  (file, find, replace) => ({ file: `${folder}/${file}`, find, replace });
const inDomain = inFolder("packages/domain/src");
const inStore = inFolder("packages/chunkserver/src/store");
const inMaster = inFolder("packages/master/src");
const inAuth = inFolder("packages/gateway/src/auth");

/** Source text for `decideStoreUploadPart`: the events that create the upload's file, without any content. */
const eventsOfEmptyFile = `decideContent(tables, {
  parent: target.folder, name: upload.name, conflict: upload.conflict, modifiedAtMs: 0,
  sizeBytes: 0, sha256: noBytes, chunkIds: [], inlineContent: noBytes,
}, context).value?.events.filter(({ kind }) => kind === "fileCreated") ?? []`;

/**
 * The defects that the simulation should find. They include a few of Raft's own defects, which cause harm only in a
 * complete cluster.
 */
export const defectBank: readonly PlantedDefect[] = [
  {
    name: "ackBeforeFsync",
    what: "a chunkserver acknowledges a replica whose bytes are not synced",
    patches: [
      inStore("file-chunk-write.ts", "this.#host.syncs.run(() => file.syncData())", "undefined"),
      inStore(
        "file-chunk-write.ts",
        "disk.createDurably(temporaryPath, parts)",
        'disk.open(temporaryPath, "create").then((file) => file.writeParts(parts, 0))',
      ),
    ],
  },
  {
    name: "ackBeforeNameIsDurable",
    what: "a chunkserver acknowledges a replica whose name is not synced",
    patches: [inStore("publisher.ts", "syncFolder(paths.folder(chunk.chunkId))", "undefined")],
  },
  {
    name: "preparedFileNotSynced",
    what: "a chunkserver acknowledges a replica in a prepared file whose name is not synced",
    patches: [inStore("prepared-files.ts", "this.#sync(this.#options.paths.prepared)", "undefined")],
  },
  {
    name: "stagedPackNotWritten",
    what: "the leader drops the bytes of staged files for a pack that no node has confirmed",
    patches: [
      inMaster(
        "controllers/staging/staging-controller.ts",
        "sendChunk(sender, chunk, destination, scope)",
        "{ confirmedNodeIds: places.map(({ nodeId }) => nodeId), failures: new Map() }",
      ),
    ],
  },
  {
    name: "tinyFileNotQueued",
    what: "the content of a tiny file stays in the masters' rows",
    patches: [inDomain("changes/content/staging.ts", "needsUpgrade(tables)", "true")],
  },
  {
    name: "stagedOffsetLost",
    what: "the leader records every staged file at the start of its pack",
    patches: [
      inDomain(
        "changes/content/staging.ts",
        "extents.push({ versionId, offsetBytes })",
        "extents.push({ versionId, offsetBytes: 0 })",
      ),
    ],
  },
  {
    name: "logNotSynced",
    what: "masters count log entries that are not synced",
    patches: [
      inFolder("packages/raft/src/log-store")(
        "file-log-store.ts",
        "file.writePartsDurably(parts, syncedBytes)",
        "file.writeParts(parts, syncedBytes)",
      ),
    ],
  },
  {
    name: "commitBelowMinimum",
    what: "a file is committed with one durable replica",
    patches: [
      inDomain("cluster/chunks/decide.ts", "confirmed.size >= needed", "true"),
      inFolder("packages/client/src")(
        "chunk-writer.ts",
        "this.writeCopiesMin = granted.copiesMin",
        "this.writeCopiesMin = 1",
      ),
    ],
  },
  {
    name: "trimBeforeConfirm",
    what: "a replica that was only requested counts as stored, so another replica is trimmed",
    patches: [
      inDomain(
        "cluster/chunks/evolve.ts",
        "{ ...row, placedNodeIds }",
        "{ ...row, placedNodeIds, confirmedNodeIds: withNode(row.confirmedNodeIds, replica.nodeId) }",
      ),
    ],
  },
  {
    name: "orderedAwayCounts",
    what: "a replica that is being trimmed counts again when its node mentions it",
    patches: [
      inDomain(
        "cluster/chunks/decide-replicas.ts",
        "!row.confirmedNodeIds.includes(nodeId) && !isTrimPending(tables, nodeId, replica.chunkId)",
        "!row.confirmedNodeIds.includes(nodeId)",
      ),
      inDomain("cluster/chunks/evolve.ts", "isTrimPending(tables, replica.nodeId, replica.chunkId)", "false"),
    ],
  },
  {
    name: "deadReplicaCounts",
    what: "replicas on dead nodes count as live",
    patches: [
      inDomain("cluster/nodes/standing.ts", "!row.isDown && !isFailedOrRemoved(row)", "!isFailedOrRemoved(row)"),
    ],
  },
  {
    name: "lostReplicaCounts",
    what: "a replica still counts after its node or a reader has reported it as damaged",
    patches: [
      inDomain("cluster/chunks/evolve.ts", "withoutNode(row.confirmedNodeIds, replica.nodeId)", "row.confirmedNodeIds"),
    ],
  },
  {
    name: "unverifiedCopy",
    what: "repair copies damaged bytes and keeps them, whatever their hash",
    patches: [
      inStore("verified-reader.ts", "findDamagedBlock(bytes, table, pieceStart / blockSizeBytes)", "undefined"),
      inFolder("packages/chunkserver/src/replicate")("replicator.ts", "equalBytes(found.digest, chunk.digest)", "true"),
    ],
  },
  {
    name: "damageUnseen",
    what: "blocks are served and copied without comparing their checksums",
    patches: [
      inStore("block-checksums.ts", "entryOffset + checksumBytes > table.length", "false"),
      inStore(
        "block-checksums.ts",
        "crc32(bytes.subarray(offset, offset + blockSizeBytes)) !== view.getUint32(entryOffset)",
        "false",
      ),
    ],
  },
  {
    name: "chunkIdReused",
    what: "the counter of chunk ids forgets the ids that it has assigned",
    patches: [inDomain("cluster/chunks/evolve.ts", 'noteId(tables, "chunk", chunkId)', "undefined")],
  },
  {
    name: "uploadVisibleEarly",
    what: "an upload is visible before it is committed",
    patches: [
      inDomain(
        "files/uploads/decide.ts",
        "[...written.value, stored]",
        `[...(part === 0 && target !== undefined ? ${eventsOfEmptyFile} : []), ...written.value, stored]`,
      ),
    ],
  },
  {
    name: "sharedChunkFreed",
    what: "the purge of one holder frees a chunk that others share",
    patches: [
      inDomain("changes/content/holders.ts", "removeHolder(tables, { chunkId, row }, holding.versionId)", "noVersion"),
    ],
  },
  {
    name: "dedupForgotten",
    what: "the outcome of a repeated request is not remembered",
    patches: [inDomain("kernel/dedup.ts", "tables.get(dedupTable, [requestId])", "undefined")],
  },
  {
    name: "staleRead",
    what: "masters answer reads without checking that they are still the leader",
    patches: [
      inFolder("packages/master/src/application")("read-gate.ts", "request.atLeastIndex > 0", "true"),
      inFolder("packages/master/src/application")(
        "read-gate.ts",
        "this.raft.status().appliedIndex >= request.atLeastIndex",
        "true",
      ),
    ],
  },
  {
    name: "followerReadsWithoutLease",
    what: "a follower answers reads without a lease",
    patches: [inMaster("application/read-gate.ts", "this.raft.readAsFollower()", "undefined")],
  },
  {
    name: "digestUnchecked",
    what: "a master does not compare its rows with their digest",
    patches: [inMaster("application/checked-store.ts", "equalBytes(found.encode(), stored)", "true")],
  },
  {
    name: "rowUnchecked",
    what: "a master uses a row without comparing its checksum",
    patches: [inMaster("application/checked-store.ts", "checksum === expected", "true")],
  },
  {
    name: "tablesUnscrubbed",
    what: "a master never scrubs the rows that no request reads",
    patches: [
      inMaster(
        "audit/table-upkeep.ts",
        "rest.isBusy ? ageMs >= intervalMs : isMaintenanceDue(clock.wallMs() - ageMs, clock.wallMs())",
        "false",
      ),
    ],
  },
  // The patch is in Raft's own list.
  { name: "restingFollowerIgnoresCandidate", what: "a resting master is not woken by a candidate", patches: [] },
  { name: "followerWakesAlone", what: "a master wakes without waking the leader, and deposes it", patches: [] },
  { name: "restsDuringCatchUp", what: "the masters rest while one of them is catching up", patches: [] },
  { name: "earlierTermCounts", what: "masters accept messages from an earlier term", patches: [] },
  {
    name: "endedSessionServed",
    what: "a gateway still accepts a session that has been signed out",
    patches: [
      inAuth(
        "session-cache.ts",
        "ageMs <= (options.isOutage ? this.#limits.staleMsMax : this.#limits.freshMsMax)",
        "true",
      ),
      inAuth("session-cache.ts", "this.drop(change.value.tokenSha256)", "undefined"),
      inAuth("sessions.ts", "cache.drop(hash)", "undefined"),
    ],
  },
  {
    name: "revokedShareHolds",
    what: "a revoked share still grants access if its item has another share",
    patches: [inDomain("sharing/shares/ending-shares.ts", "tables.delete(shareTable, rowKey)", "undefined")],
  },
  {
    name: "momentRoundedUp",
    what: "a moment includes the later changes of its second",
    patches: [inDomain("tree/places/moments.ts", "dateMs < moment.dateMs", "true")],
  },
  {
    name: "otherDevicesRewound",
    what: "a rewind of one device also undoes the changes of the person's other devices",
    patches: [inDomain("history/rewind/selection.ts", "changer.deviceId ?? change.deviceId", "change.deviceId")],
  },
];
