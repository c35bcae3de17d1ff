import { HoldfastError, isHoldfastError } from "@holdfast/base";
import type { Clock, Disk } from "@holdfast/runtime";
import { entryBytes, type Entry, type HardState, type SnapshotMeta } from "../core/log/entries.ts";
import type { ReadRange } from "../core/output.ts";
import { decodeChange, encodeChange, type RecordedChange } from "./change-codec.ts";
import { identityName } from "./identity.ts";
import type { LogMap, LogRun } from "./log-map.ts";
import type { LogBoot, LogChange, LogStore } from "./log-store.ts";
import { tipAfter, tipAtBoot, type LogTip } from "./log-tip.ts";
import { placeOf, readRecordBody, readRecordHeader, recordSalt, recordTypes, sealRecord } from "./record.ts";
import type { LogEnd, RecoveredLog } from "./recover.ts";
import { createSegment, SegmentFiles, segmentPath } from "./segment-files.ts";
import { segmentHeaderBytes, type LogIdentity } from "./segment-header.ts";
import { splitChange } from "./split-change.ts";

/** Parameters of a file log store. Use `openFileLogStore` to create one. */
export interface FileLogStoreDeps {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly directory: string;
  readonly identity: LogIdentity;
  readonly segmentBytesMax: number;
  readonly recovered: RecoveredLog;
  /** Called after each write and sync. */
  readonly onSynced?: (sync: { readonly durationMs: number; readonly changes: number; readonly bytes: number }) => void;
  /** Releases the lock on the folder. */
  readonly unlock: () => Promise<void>;
}

/**
 * A busy log preallocates space by writing zeros after its last record. A write into preallocated space does not change
 * the file's size, so the write needs no metadata sync and takes half as long. Large writes do not trigger
 * preallocation, because they would use up the space too quickly.
 */
const preallocation = { afterWriteCount: 8, writeBytesMax: 64 * 1024, zeros: new Uint8Array(256 * 1024) };

interface QueuedChange {
  readonly changes: readonly RecordedChange[];
  readonly mustSync: boolean;
  readonly resolve: () => void;
  readonly reject: (error: HoldfastError) => void;
}

/** The log in a folder with segment files. Format: docs/reference/formats/raft-log.md. */
export class FileLogStore implements LogStore {
  readonly boot: LogBoot;
  readonly intent: SnapshotMeta | undefined;
  readonly #deps: FileLogStoreDeps;
  readonly #files: SegmentFiles;
  readonly #map: LogMap;
  readonly #salt: number;
  #segments: readonly number[];
  #end: LogEnd;
  #start: SnapshotMeta;
  #hardState: HardState;
  #promises: Uint8Array | undefined;
  /** Position of the last entry. */
  #tip: LogTip;
  /**
   * True if the last record confirms that all earlier records are durable, and nothing essential has been written
   * since.
   */
  #isMarked = false;
  #fileCheckCount = 0;
  #writeCount = 0;
  #writeCountAtMark = -1;
  /** Writes since the log was last idle. */
  #busyWriteCount = 0;
  /**
   * The offset at which the preallocated zeros end. If there are no zeros, this offset does not exceed `#end.offset`.
   */
  #zerosEndOffset = 0;
  #queue: QueuedChange[] = [];
  #running: Promise<void> | undefined;
  #failure: HoldfastError | undefined;
  #closing: Promise<void> | undefined;

  constructor(deps: FileLogStoreDeps) {
    this.#deps = deps;
    this.boot = deps.recovered.boot;
    this.intent = deps.recovered.intent;
    this.#promises = deps.recovered.promises;
    this.#files = new SegmentFiles(deps.disk, deps.directory);
    this.#map = deps.recovered.map;
    this.#salt = recordSalt(deps.identity.incarnation);
    this.#segments = deps.recovered.segments;
    this.#end = deps.recovered.end;
    this.#start = this.boot.logStart;
    this.#hardState = this.boot.hardState;
    this.#tip = tipAtBoot(this.boot);
  }

  get promises(): Uint8Array | undefined {
    return this.#promises;
  }

  get sizeBytes(): number {
    return (this.#segments.length - 1) * this.#deps.segmentBytesMax + this.#end.offset;
  }

  async findMissingFile(): Promise<string | undefined> {
    const { disk, directory } = this.#deps;
    const sequence = this.#segments[this.#fileCheckCount++ % (this.#segments.length + 1)];
    const path = sequence === undefined ? `${directory}/${identityName}` : segmentPath(directory, sequence);
    if ((await disk.stat(path)) !== undefined) return undefined;
    // Compaction may have removed the segment in the meantime.
    return sequence === undefined || this.#segments.includes(sequence) ? path : undefined;
  }

  append(change: LogChange): Promise<void> {
    return this.#enqueue(recordsOf(change), change.mustSync);
  }

  async read(range: ReadRange): Promise<readonly Entry[] | "compacted"> {
    if (this.#failure !== undefined) throw this.#failure;
    const entries: Entry[] = [];
    let bytes = 0;
    let index: number = range.fromIndex;
    while (index <= range.toIndex && (entries.length === 0 || bytes < range.bytesMax)) {
      const run = index <= this.#start.index ? undefined : this.#map.find(index);
      const found = run === undefined ? "compacted" : await this.#readRun(run);
      if (run === undefined || found === "compacted") return entries.length === 0 ? "compacted" : entries;
      for (const entry of found) {
        if (entry.index < index || entry.index > run.lastIndex) continue;
        if (entry.index > range.toIndex || (entries.length > 0 && bytes >= range.bytesMax)) break;
        entries.push(entry);
        bytes += entryBytes(entry);
      }
      index = run.lastIndex + 1;
    }
    return entries;
  }

  intend(snapshot: SnapshotMeta): Promise<void> {
    return this.#enqueue([{ entries: [], intent: snapshot }], true);
  }

  async compact(start: SnapshotMeta): Promise<void> {
    if (start.index <= this.#start.index) return;
    await this.#enqueue([{ entries: [], start: { meta: start, entries: "keep" } }], true);
    await this.#removeOldSegments();
  }

  get isMarked(): boolean {
    return this.#isMarked && this.#zerosEndOffset <= this.#end.offset;
  }

  async mark(): Promise<void> {
    const isIdle = this.#writeCount === this.#writeCountAtMark;
    this.#writeCountAtMark = this.#writeCount;
    if (isIdle && !this.isMarked && this.#running === undefined) await this.#enqueue([{ entries: [] }], true);
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  #enqueue(changes: readonly RecordedChange[], mustSync: boolean): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    if (this.#closing !== undefined)
      return Promise.reject(new HoldfastError("precondition", `the log ${this.#deps.directory} was closed`));
    return new Promise((resolve, reject) => {
      this.#queue.push({ changes, mustSync, resolve, reject });
      this.#running ??= this.#drain();
    });
  }

  /** Writes the queued changes in groups. Changes that arrive during a sync are written together by the next sync. */
  async #drain(): Promise<void> {
    while (this.#queue.length > 0) {
      const group = this.#queue;
      this.#queue = [];
      try {
        if (this.#failure !== undefined) throw this.#failure;
        await this.#commit(group);
        for (const queued of group) queued.resolve();
      } catch (error) {
        this.#failure ??= toFailure(error, this.#deps.directory);
        for (const queued of group) queued.reject(this.#failure);
      }
    }
    this.#running = undefined;
  }

  async #commit(group: readonly QueuedChange[]): Promise<void> {
    const changes = group.flatMap((queued) => queued.changes);
    if (group.some(({ mustSync }) => mustSync) || changes.some(changesEntries)) {
      await this.#write(changes);
      return;
    }
    // These changes are only hints (a commit index). They are written together with the next change that needs a sync.
    for (const change of changes) this.#hardState = change.hardState ?? this.#hardState;
  }

  async #write(changes: readonly RecordedChange[]): Promise<void> {
    const startedMs = this.#deps.clock.monotonicMs();
    if (this.#end.offset >= this.#deps.segmentBytesMax) await this.#startNextSegment();
    // Every segment repeats the log's start and the promises, so that older segments can be deleted.
    const opening: RecordedChange[] = this.#end.isSegmentEmpty
      ? [{ entries: [], start: { meta: this.#start, entries: "keep" }, ...promisesField(this.#promises) }]
      : [];
    const parts: Uint8Array[] = [];
    const runs: { readonly change: RecordedChange; readonly offset: number; readonly bytes: number }[] = [];
    const syncedBytes = this.#end.offset;
    let { offset, chain } = this.#end;
    let hardState = this.#hardState;
    let tip = this.#tip;
    for (const change of [...opening, ...changes].flatMap(splitChange)) {
      // Every record contains the complete hard state and the position of the log's last entry. If earlier records are
      // damaged later, recovery can use these values to work out what was lost.
      hardState = change.hardState ?? hardState;
      tip = tipAfter(tip, change);
      const { record, bodyBytes } = encodeChange({ ...change, hardState });
      chain = sealRecord(record, bodyBytes, {
        salt: this.#salt,
        type: recordTypes.change,
        firstIndex: change.entries[0]?.index ?? tip.index + 1,
        entryCount: change.entries.length,
        lastTerm: tip.term,
        place: placeOf(this.#end.segment, offset),
        syncedBytes,
        previousChain: chain,
      });
      parts.push(record);
      runs.push({ change, offset, bytes: record.length });
      offset += record.length;
    }
    const isMark = changes.every((change) => !isEssential(change) && change.promises === undefined);
    this.#busyWriteCount = isMark ? 0 : this.#busyWriteCount + 1;
    parts.push(this.#preallocateAfter(offset));
    const file = await this.#files.get(this.#end.segment);
    await file.writePartsDurably(parts, syncedBytes);
    if (isMark && this.#zerosEndOffset > offset) {
      this.#zerosEndOffset = offset;
      await file.truncate(offset);
    }
    this.#end = { segment: this.#end.segment, offset, chain, isSegmentEmpty: false };
    this.#tip = tip;
    this.#writeCount++;
    this.#isMarked = !changes.some(isEssential);
    for (const run of runs)
      this.#recordWritten(run.change, { segment: this.#end.segment, offset: run.offset, bytes: run.bytes });
    this.#deps.onSynced?.({
      durationMs: this.#deps.clock.monotonicMs() - startedMs,
      changes: changes.length,
      bytes: offset - syncedBytes,
    });
  }

  /**
   * Returns the zeros to preallocate after the records that end at `offset`, and remembers where the zeros end. The
   * zeros never extend beyond the segment's size limit, so a full segment always ends with a record.
   */
  #preallocateAfter(offset: number): Uint8Array {
    const isBusy = this.#busyWriteCount > preallocation.afterWriteCount;
    const isDue = isBusy && offset > this.#zerosEndOffset && offset - this.#end.offset <= preallocation.writeBytesMax;
    const zeros = preallocation.zeros.subarray(0, isDue ? Math.max(0, this.#deps.segmentBytesMax - offset) : 0);
    this.#zerosEndOffset = Math.max(this.#zerosEndOffset, offset + zeros.length);
    return zeros;
  }

  #recordWritten(change: RecordedChange, place: Pick<LogRun, "segment" | "offset" | "bytes">): void {
    if (change.start !== undefined) {
      this.#start = change.start.meta;
      if (change.start.entries === "drop") this.#map.clear();
      this.#map.cutThrough(this.#start.index);
    }
    const first = change.entries[0];
    if (first !== undefined) {
      const run = { ...place, firstIndex: first.index, lastIndex: first.index + change.entries.length - 1 };
      if (change.isRepair === true) this.#map.fill(run);
      else this.#map.append(run);
    }
    this.#hardState = change.hardState ?? this.#hardState;
    this.#promises = change.promises ?? this.#promises;
  }

  async #startNextSegment(): Promise<void> {
    const { disk, directory, identity } = this.#deps;
    const sequence = this.#end.segment + 1;
    const nextIndex = this.#tip.index + 1;
    const file = await createSegment(disk, directory, {
      identity,
      sequence,
      nextIndex,
      previousChain: this.#end.chain,
    });
    this.#files.adopt(sequence, file);
    this.#zerosEndOffset = 0;
    this.#segments = [...this.#segments, sequence];
    this.#end = { segment: sequence, offset: segmentHeaderBytes, chain: this.#end.chain, isSegmentEmpty: true };
  }

  async #removeOldSegments(): Promise<void> {
    const firstNeeded = this.#map.firstSegment ?? this.#end.segment;
    const old = this.#segments.filter((sequence) => sequence < firstNeeded);
    if (old.length === 0) return;
    this.#segments = this.#segments.filter((sequence) => sequence >= firstNeeded);
    for (const sequence of old) await this.#files.remove(sequence);
    await this.#deps.disk.syncDirectory(this.#deps.directory);
  }

  async #readRun(run: LogRun): Promise<readonly Entry[] | "compacted"> {
    const bytes = await this.#readBytes(run);
    if (bytes === "compacted") return bytes;
    const header = readRecordHeader(bytes, 0, this.#salt);
    const body = header === undefined ? undefined : readRecordBody(bytes, 0, header);
    const change = header === undefined || body === undefined ? undefined : decodeChange(body, header);
    const first = change?.entries[0]?.index ?? Infinity;
    if (change !== undefined && first <= run.firstIndex && first + change.entries.length > run.lastIndex)
      return change.entries;
    throw new HoldfastError(
      "dataLoss",
      `The log is damaged: entry ${run.firstIndex} cannot be read from segment ${run.segment} at byte ${run.offset}. Nothing was changed, and the other masters have the same log.`,
    );
  }

  async #readBytes(run: LogRun): Promise<Uint8Array | "compacted"> {
    try {
      return await (await this.#files.get(run.segment)).read(run.offset, run.bytes);
    } catch (error) {
      // The segment may have been deleted while it was read.
      if (run.lastIndex <= this.#start.index) return "compacted";
      throw error;
    }
  }

  /**
   * Closes the log by writing a final record, which confirms that all earlier records were synced. Without the final
   * record, later damage at the end of the log could be mistaken for a torn write.
   */
  async #close(): Promise<void> {
    await this.#running;
    try {
      if (this.#failure === undefined) await this.#write([{ entries: [] }]);
    } finally {
      await this.#files.close().finally(() => this.#deps.unlock());
    }
  }
}

/** The records of a change. Repaired entries come first. */
function recordsOf(change: LogChange): readonly RecordedChange[] {
  const { append: entries, repair = [], hardState, snapshot } = change;
  const common = hardState === undefined ? {} : { hardState };
  const main: RecordedChange = {
    entries,
    ...common,
    ...promisesField(change.promises),
    ...(snapshot === undefined ? {} : { start: { meta: snapshot, entries: "drop" } }),
  };
  return repair.length === 0 ? [main] : [{ entries: repair, isRepair: true, ...common }, main];
}

function promisesField(promises: Uint8Array | undefined): { readonly promises?: Uint8Array } {
  return promises === undefined ? {} : { promises };
}

/** Whether the log would be incomplete without this change. The other members' promises are not essential. */
function isEssential(change: RecordedChange): boolean {
  return changesEntries(change) || change.hardState !== undefined || change.intent !== undefined;
}

function changesEntries({ start, entries }: RecordedChange): boolean {
  return start !== undefined || entries.length > 0;
}

/** Converts a disk error to the log's permanent failure. Any other error is a bug, and is rethrown. */
function toFailure(error: unknown, directory: string): HoldfastError {
  if (!isHoldfastError(error)) throw error;
  const kind = error.kind === "noSpace" ? "noSpace" : "diskFailed";
  return new HoldfastError(
    kind,
    `The log in ${directory} could not be written. Changes that were already acknowledged are safe on the other masters. ${error.message}`,
    { cause: error },
  );
}
