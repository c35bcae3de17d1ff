import { existsSync } from "node:fs";
import { appendFile, mkdir, rename } from "node:fs/promises";
import path from "node:path";
import { nodeFolderNames, secondMs, stringifyChecksummed } from "@holdfast/base";
import { logName, readArchive, type Archive, type ArchiveEnd } from "@holdfast/catalogue/archive";
import { Semaphore } from "@holdfast/runtime";
import { syncFolder, writeFileDurably } from "@holdfast/runtime/node";
import { requireSpareRoom } from "../full-disk.ts";
import type { LeaderLink } from "../leader-link.ts";
import { backupName } from "./plan.ts";

/** A log file is closed at this size, so that a reader can load it whole. */
const logBytesMax = 4 << 20;
/** Segments may use this share of the masters' reserve, because deletions and revocations continue on a full disk. */
const reserveShare = 0.5;

type SegmentSource = Pick<LeaderLink, "fetchSegment" | "fetchLocalSegment">;

/** Appends the masters' segments to the log files of an archive. It never overwrites or truncates a segment. */
export class ArchiveLog {
  readonly folder: string;
  /** The last entry on this disk. It is undefined until the leader has confirmed that the archive belongs to its log. */
  end: ArchiveEnd | undefined;
  /** See `FetchSegmentResponse`. */
  headerId = "";
  /** How often the log has had to skip entries, or to begin anew, since this process started. */
  gapCount = 0;
  readonly #link: SegmentSource;
  readonly #lock = new Semaphore(1);
  #file: { readonly name: string; readonly sizeBytes: number } | undefined;

  constructor(nodePath: string, link: SegmentSource) {
    this.folder = path.join(nodePath, nodeFolderNames.archive);
    this.#link = link;
  }

  /**
   * Durably appends at least the entries that the leader has announced. The local master supplies them if they simply
   * continue the archive. Only the leader is believed about gaps, epochs and keys. Throws the errors of `catchUp`.
   */
  async follow(announced: Pick<ArchiveEnd, "epoch" | "index">, signal: AbortSignal): Promise<void> {
    const isDone = await this.#lock.run(async () => {
      if (this.end?.epoch !== announced.epoch || this.end.index > announced.index) return false;
      while (this.end.index < announced.index) {
        const segment = await this.#link.fetchLocalSegment(this.end, announced.index, signal);
        if (segment?.end === undefined || segment.hasGap || segment.headerId !== this.headerId) return false;
        await this.#append(segment.data, this.end, segment.end);
      }
      return true;
    });
    if (!isDone) await this.catchUp(signal);
  }

  /** Durably appends all committed entries, and returns the new end. Errors of the leader and the disk are passed on. */
  catchUp(signal: AbortSignal): Promise<ArchiveEnd> {
    return this.#lock.run(async () => {
      for (;;) {
        const after = this.end ?? (await readArchive(this.folder)).reached;
        const { end, data, hasGap, hasMore, headerId } = await this.#link.fetchSegment(after, signal);
        if (end === undefined) {
          await this.#setAside();
          continue;
        }
        if (data.length > 0 || this.end === undefined) await this.#append(data, after ?? end, end);
        if (hasGap) this.gapCount++;
        this.headerId = headerId;
        if (!hasMore) return end;
      }
    });
  }

  /** Appends the entries after an index again. Returns false if the leader no longer has them. */
  refetch(afterIndex: number, signal: AbortSignal): Promise<boolean> {
    return this.#lock.run(async () => {
      // The current file may have been deleted, or may be on a failing part of the disk.
      this.#file = undefined;
      for (let index = afterIndex; this.end !== undefined && index < this.end.index;) {
        const { end, data, hasGap } = await this.#link.fetchSegment({ epoch: this.end.epoch, index }, signal);
        if (end === undefined || hasGap || data.length === 0) return false;
        await this.#append(data, this.end, end.index > this.end.index ? end : this.end);
        index = end.index;
      }
      return true;
    });
  }

  /** Writes `position.json` again. */
  rewriteEnd(): Promise<void> {
    return this.#lock.run(async () => this.end && this.#append(new Uint8Array(), this.end, this.end));
  }

  async #append(data: Uint8Array, before: NonNullable<Archive["reached"]>, end: ArchiveEnd): Promise<void> {
    const { name, sizeBytes } = this.#file ?? { name: logName(before), sizeBytes: 0 };
    // If the write fails, the next attempt begins a new file.
    this.#file = undefined;
    if (!existsSync(this.folder)) {
      await mkdir(this.folder);
      await syncFolder(path.dirname(this.folder));
    }
    if (data.length > 0) {
      await requireSpareRoom(this.folder, data.length, reserveShare);
      await appendFile(path.join(this.folder, name), data, { flush: true });
    }
    // This also syncs the folder, and with it the name of a new log file.
    await writeFileDurably(path.join(this.folder, nodeFolderNames.archivePosition), stringifyChecksummed(end));
    this.end = end;
    if (sizeBytes + data.length < logBytesMax) this.#file = { name, sizeBytes: sizeBytes + data.length };
  }

  /** Keeps the archive of another history, because it may contain changes that the current masters lack. */
  async #setAside(): Promise<void> {
    const pathAt = (atMs: number) =>
      path.join(this.folder, "..", nodeFolderNames.earlierArchivePrefix + backupName(atMs));
    let atMs = Date.now();
    while (existsSync(pathAt(atMs))) atMs += secondMs;
    if (existsSync(this.folder)) await rename(this.folder, pathAt(atMs));
    this.end = undefined;
    this.#file = undefined;
  }
}
