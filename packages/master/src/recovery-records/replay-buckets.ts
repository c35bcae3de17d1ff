/** Updates a backup's bucket settings, folder markers and delete markers to match the recovery records. */
import { equalBytes, toHex } from "@holdfast/base";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import {
  bucketSettingsTable,
  entryTable,
  hiddenAfter,
  hiddenKeyOf,
  hiddenKind,
  isTrashedItself,
  configurationCodec,
  lifecycleTable,
  weighRules,
  lineageOf,
  ownerOf,
  versioningTable,
  versionWithId,
  type Hidden,
  type HiddenFile,
} from "@holdfast/domain/tree";
import type { KeyValueStore } from "@holdfast/runtime";
import { withFreeName, type AsyncSteps, type Steps } from "./plan.ts";
import type { RecordedState } from "./recorded-state.ts";
import type { RecoveryTree } from "./recovery-tree.ts";
import { restoreRow, unrecorded } from "./replay-access.ts";

const noBytes = new Uint8Array(0);

/** Replays versioning, Object Lock settings, tags, CORS rules and lifecycle rules. Call it after the folders are replayed. */
export async function* replayBucketSettings(store: KeyValueStore, recorded: RecordedState): AsyncSteps {
  const tables = readerOf(store);
  for (const [[entryId], versioning, row] of recorded.rowsOf(versioningTable)) {
    const copy = lineageOf(tables, entryId).length === 0 ? [] : restoreRow(store, row);
    if (copy.length > 0) yield [{ ...versioning, kind: "versioningSet", entryId }, ...copy];
  }
  for await (const [[entryId]] of unrecorded(store, recorded, bucketSettingsTable))
    yield [{ kind: "bucketSettingsSet", entryId, settings: noBytes }];
  for (const [[entryId], { settings }, row] of recorded.rowsOf(bucketSettingsTable))
    if (lineageOf(tables, entryId).length > 0 && restoreRow(store, row).length > 0)
      yield [{ kind: "bucketSettingsSet", entryId, settings }];
  for await (const [[entryId], { userId, idFloor }] of unrecorded(store, recorded, lifecycleTable))
    yield [{ kind: "lifecycleSet", entryId, configuration: noBytes, userId, idFloor }];
  for (const [[entryId], lifecycle, row] of recorded.rowsOf(lifecycleTable)) {
    if (lineageOf(tables, entryId).length === 0 || restoreRow(store, row).length === 0) continue;
    const { configuration, userId, deviceId, idFloor, accessEpoch } = lifecycle;
    const weight = weighRules(configurationCodec.decode(configuration).rules.length, configuration.length);
    yield [{ kind: "lifecycleSet", entryId, configuration, weight, userId, deviceId, idFloor, accessEpoch }];
    if (lifecycle.isPaused === true) yield [{ kind: "lifecyclePaused", entryId }];
  }
}

/**
 * Replays delete markers and folder markers. Call this after the files have been replayed. Until then, files that must
 * be hidden stay in the trash.
 */
export function* replayMarkers(tables: TableReader, tree: RecoveryTree, recorded: RecordedState): Steps<void> {
  for (const bucketId of tree.folderIds()) {
    const wanted = [...hiddenAfter(recorded.tables, bucketId, noBytes)];
    const present = [...hiddenAfter(tables, bucketId, noBytes)];
    if (wanted.length + present.length === 0 || lineageOf(tables, bucketId).length === 0) continue;
    for (const { key, markerId, kind } of lackingIn(wanted, present))
      if (kind !== hiddenKind.file) yield [{ kind: "deleteMarkerRemoved", bucketId, key, markerId }];
    for (const hidden of lackingIn(present, wanted)) {
      const { key, markerId, kind } = hidden;
      if (kind === hiddenKind.file) yield* hide(tables, tree, bucketId, hidden);
      else {
        const isNull = kind === hiddenKind.nullMarker;
        yield {
          events: [{ kind: "deleteMarkerAdded", bucketId, key, markerId, isNull, originalAtMs: hidden.originalAtMs }],
          datedAtMs: hidden.createdAtMs,
        };
      }
    }
  }
  for (const entryId of tree.folderIds()) yield* markFolder(tables, tree, entryId);
}

function lackingIn(known: readonly Hidden[], candidates: readonly Hidden[]): readonly Hidden[] {
  const knownKeys = new Set(known.map((one) => toHex(hiddenKeyOf(one))));
  return candidates.filter((one) => !knownKeys.has(toHex(hiddenKeyOf(one))));
}

/** Takes a file out of the trash and hides it behind its delete marker. */
function* hide(tables: TableReader, tree: RecoveryTree, bucketId: number, hidden: HiddenFile): Steps<void> {
  const { key, markerId, entryId } = hidden;
  const [file] = lineageOf(tables, entryId);
  const [bucket] = lineageOf(tables, bucketId);
  const place = tree.placeOf(entryId);
  if (file === undefined || bucket === undefined || !isTrashedItself(file) || place?.isHidden !== true) return;
  const ownerId = ownerOf(tables, bucket);
  if (ownerOf(tables, file) !== ownerId) return;
  const { retentionMode, retainUntilMs, hasLegalHold } = versionWithId(tables, file.versionId);
  yield* withFreeName(tables, { parentId: bucketId, name: place.name }, function* (parentId) {
    yield [
      { kind: "entryRestored", entryId, targetParentId: parentId, targetName: place.name },
      // The file may have received the default retention when it was moved into the bucket.
      { kind: "versionLockSet", entryId, versionId: file.versionId, retentionMode, retainUntilMs, hasLegalHold },
      { kind: "fileHidden", entryId, sourceParentId: parentId, ownerId, bucketId, key, markerId },
    ];
  });
}

/**
 * Restores a folder's S3 metadata, and whether the folder is implied by the keys below it. An empty folder is never
 * marked as implied.
 */
function* markFolder(tables: TableReader, tree: RecoveryTree, entryId: number): Steps<void> {
  const folder = tables.get(entryTable, [entryId]);
  const { isImplied: wasImplied = false, objectMetadata = noBytes } = tree.placeOf(entryId) ?? {};
  if (folder === undefined) return;
  const isImplied = wasImplied && folder.childCount > 0;
  if (isImplied !== (folder.isImplied === true) || !equalBytes(objectMetadata, folder.objectMetadata ?? noBytes))
    yield [{ kind: "folderMarked", entryId, isImplied, objectMetadata }];
}
