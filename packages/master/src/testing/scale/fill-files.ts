import type { EvolveContext } from "@holdfast/domain/kernel";
import { orderedInsert, tableKey, tablesOf } from "@holdfast/domain/store";
import { WriteBuffer } from "@holdfast/domain/testing/write-buffer";
import {
  childrenSet,
  childSortKey,
  entryKind,
  entryTable,
  newRecord,
  noteFileSize,
  versionTable,
  type EntryRecord,
} from "@holdfast/domain/tree";
import type { KeyValueChange } from "@holdfast/runtime";
import { scaleChunkBytes, scaleFolderFiles, scaleSha256, type ScaleSize } from "./scale-size.ts";

const noBytes = new Uint8Array(0);

/** The files of a large cluster, numbered from 1, in folders of a thousand. File n has version n. */
export interface ScaleFiles {
  readonly ownerId: number;
  readonly count: number;
  readonly size: ScaleSize;
  /** Id of the first folder. The others follow. */
  readonly firstFolderId: number;
  readonly context: EvolveContext;
}

/** The file that contains a chunk. */
export function fileOf({ chunksPerFile }: ScaleSize, chunkId: number): number {
  return Math.ceil(chunkId / chunksPerFile);
}

/** The chunks of a file, in order. */
export function chunkIdsOf({ chunksPerFile, chunkCount }: ScaleSize, number: number): readonly number[] {
  const first = (number - 1) * chunksPerFile + 1;
  const length = Math.min(chunksPerFile, chunkCount - first + 1);
  return Array.from({ length }, (_, index) => first + index);
}

/** The entry id of a file. Files come after all folders. */
export function entryIdOf(files: ScaleFiles, number: number): number {
  return files.firstFolderId + folderCount(files) - 1 + number;
}

/** Number of folders for the files. */
export function folderCount({ count }: Pick<ScaleFiles, "count">): number {
  return Math.ceil(count / scaleFolderFiles);
}

/** The folder of a file. */
export function folderIdOf(files: ScaleFiles, number: number): number {
  return files.firstFolderId + Math.floor((number - 1) / scaleFolderFiles);
}

/** The name of a file. */
export function nameOf(number: number): string {
  return `photo-${`${number}`.padStart(9, "0")}.jpg`;
}

/** Rows with each folder's children in display order. */
export function* orderRows(files: ScaleFiles): Generator<KeyValueChange, void, undefined> {
  const nothing = { get: () => undefined };
  for (let first = 1; first <= files.count; first += scaleFolderFiles) {
    const buffer = new WriteBuffer(nothing);
    const tables = tablesOf(buffer);
    const set = childrenSet(folderIdOf(files, first));
    for (let number = first; number < first + scaleFolderFiles && number <= files.count; number++) {
      const entryId = entryIdOf(files, number);
      orderedInsert(tables, set, childSortKey({ kind: entryKind.file, name: nameOf(number), entryId }));
    }
    yield* buffer.changes();
  }
}

/** Rows of the folders with their counts. Their own entries were created by events. */
export function* folderRows(
  files: ScaleFiles,
  folderOf: (folderId: number) => EntryRecord,
): Generator<KeyValueChange, void, undefined> {
  for (let first = 1; first <= files.count; first += scaleFolderFiles) {
    const folderId = folderIdOf(files, first);
    const childCount = Math.min(scaleFolderFiles, files.count - first + 1);
    const value = entryTable.value.encode({ ...folderOf(folderId), childCount, treeRevision: files.context.index });
    yield { key: tableKey(entryTable, [folderId]), value };
  }
}

/** Rows of the files. */
export function* fileRows(files: ScaleFiles): Generator<KeyValueChange, void, undefined> {
  for (let number = 1; number <= files.count; number++) {
    const place = { parentId: folderIdOf(files, number), name: nameOf(number) };
    const fields = { ...place, kind: entryKind.file, ownerId: files.ownerId };
    const sizeBytes = chunkIdsOf(files.size, number).length * scaleChunkBytes;
    const content = { sizeBytes, sha256: scaleSha256(number), versionId: number };
    const entry = { ...newRecord(fields, files.context), ...content, versionCount: 1, oldestVersionId: number };
    yield { key: tableKey(entryTable, [entryIdOf(files, number)]), value: entryTable.value.encode(entry) };
  }
}

/** Rows of the index of large files. */
export function* largeFileRows(files: ScaleFiles): Generator<KeyValueChange, void, undefined> {
  const buffer = new WriteBuffer({ get: () => undefined });
  for (let number = 1; number <= files.count; number++) {
    const place = { parentId: folderIdOf(files, number), name: nameOf(number) };
    const empty = newRecord({ ...place, kind: entryKind.file, ownerId: files.ownerId }, files.context);
    const sizeBytes = chunkIdsOf(files.size, number).length * scaleChunkBytes;
    noteFileSize(tablesOf(buffer), entryIdOf(files, number), empty, sizeBytes);
  }
  yield* buffer.changes();
}

/** Rows of the versions with their chunks. */
export function* versionRows(files: ScaleFiles): Generator<KeyValueChange, void, undefined> {
  for (let number = 1; number <= files.count; number++) {
    const chunkIds = chunkIdsOf(files.size, number);
    const content = { chunkIds, sizeBytes: chunkIds.length * scaleChunkBytes, sha256: scaleSha256(number) };
    const version = {
      entryId: entryIdOf(files, number),
      ...content,
      inlineContent: noBytes,
      newerVersionId: 0,
      isKept: false,
      name: "",
      modifiedAtMs: 0,
      crc32: undefined,
    };
    const value = versionTable.value.encode({ ...version, createdAtMs: files.context.atMs });
    yield { key: tableKey(versionTable, [number]), value };
  }
}
