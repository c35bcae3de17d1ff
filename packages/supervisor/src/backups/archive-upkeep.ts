import { rename, rm, stat } from "node:fs/promises";
import path from "node:path";
import {
  backupBlocksName,
  dayMs,
  HoldfastError,
  ignoreSystemError,
  isHoldfastError,
  isMaintenanceDue,
  metadataBackupName,
  minuteMs,
  nodeFolderNames,
  sumOf,
} from "@holdfast/base";
import {
  baseName,
  readArchive,
  readRecordsPosition,
  readSegments,
  type Archive,
  type ArchiveBase,
} from "@holdfast/catalogue/archive";
import { syncFolder } from "@holdfast/runtime/node";
import { requireSpareRoom } from "../full-disk.ts";
import type { LeaderLink } from "../leader-link.ts";
import type { ArchiveLog } from "./archive-log.ts";
import { isBackupDamaged, measureBlocks, writeBackup } from "./backup-folder.ts";

/**
 * A base is replaced when it reaches `ageMsMax`, or when the log after it is larger than both the base and
 * `logBytesMin`. To spare the leader, the machine first waits `pauseFactor` times as long as the last base took.
 */
const renewal = { logBytesMin: 32 << 20, ageMsMax: 7 * dayMs, pauseFactor: 200 };
/** Earlier bases serve `--restore-until`. More than `basesMin` are kept only while the archive is within `bytesMax`. */
const retention = { basesMin: 2, basesMax: 5, bytesMax: 128 << 20 };

/** Keeps an archive restorable and small: it scrubs it, repairs it, fetches new bases and deletes old ones. */
export class ArchiveUpkeep {
  readonly #log: ArchiveLog;
  readonly #link: Pick<LeaderLink, "fetchBase">;
  readonly #report: (line: string) => void;
  /** The intact base from which the log was unbroken when `ArchiveLog.gapCount` had this value. */
  #verified: { readonly base: ArchiveBase; readonly gapCount: number; readonly atMs: number } | undefined;
  /** The size of each base and log file at the last check, by path. */
  #sizes = new Map<string, number>();
  /** The size of the blocks of each base. They are measured again only if a file was added or deleted. */
  #blockSizes = new Map<string, { readonly changedAtMs: number | undefined; readonly sizeBytes: number }>();
  #checkedAtMs = -Infinity;
  #pausedUntilMs = 0;
  #bases: readonly ArchiveBase[] = [];
  readonly #damagedBases = new Set<string>();

  constructor(log: ArchiveLog, link: Pick<LeaderLink, "fetchBase">, report: (line: string) => void) {
    this.#log = log;
    this.#link = link;
    this.#report = report;
  }

  /** Whether a restore with the current keys would reach the end of the log, as far as is known. */
  get isRestorable(): boolean {
    return this.#verified?.gapCount === this.#log.gapCount && this.#verified.base.headerId === this.#log.headerId;
  }

  /** The time of the oldest base that is not known to be damaged, or 0 if there is none. No restore can go further back. */
  get sinceMs(): number {
    return this.#bases.find((base) => !this.#damagedBases.has(base.path))?.madeAtMs ?? 0;
  }

  /** Whether `run` has something to do. */
  get isDue(): boolean {
    return !this.isRestorable || performance.now() - this.#checkedAtMs >= minuteMs;
  }

  /** Does the work that is due. Calls must not overlap. Errors of the leader and the disk are passed on. */
  async run(signal: AbortSignal): Promise<void> {
    const { gapCount } = this.#log;
    const former = this.#sizes;
    const archive = await this.#measure();
    this.#checkedAtMs = performance.now();
    if (archive.end === undefined) await this.#log.rewriteEnd();
    const hasShrunk = [...former].some(([file, sizeBytes]) => (this.#sizes.get(file) ?? 0) < sizeBytes);
    if (hasShrunk || this.#verified?.gapCount !== gapCount || isMaintenanceDue(this.#verified.atMs, Date.now())) {
      this.#verified = undefined;
      const base = await this.#scrub(signal);
      this.#verified = base && { base, gapCount, atMs: Date.now() };
    }
    if (this.isRestorable && !this.#isOutgrown(archive)) return;
    const base = await this.#fetchBase(archive, signal).catch(async (error: unknown) => {
      if (isHoldfastError(error, "noSpace") && this.#verified !== undefined) await this.#prune(1);
      throw error;
    });
    this.#verified = { base, gapCount, atMs: Date.now() };
    for (const folder of this.#damagedBases) await rm(folder, { recursive: true, force: true });
    this.#damagedBases.clear();
    await this.#prune(retention.basesMax);
    await this.#removeRecoveryRecords(base);
  }

  /** Verifies the newest base and the log after it, and repairs the log. Returns the base if both are then intact. */
  async #scrub(signal: AbortSignal): Promise<ArchiveBase | undefined> {
    // The end is read first, so that the listing includes every file up to it.
    const endIndex = this.#log.end?.index ?? Infinity;
    const archive = await readArchive(this.#log.folder);
    const base = archive.bases.at(-1);
    if (base === undefined || this.#damagedBases.has(base.path)) return undefined;
    if (await isBackupDamaged(base.path)) {
      this.#report(`${base.path} is damaged, and will be replaced. Check this disk for errors.`);
      this.#damagedBases.add(base.path);
      return undefined;
    }
    // A segment that was fetched again is followed by all later entries, so one pass is enough.
    let index = base.index;
    for await (const { afterIndex, throughIndex } of readSegments(archive, base.index))
      if (afterIndex <= index) index = Math.max(index, throughIndex);
    if (index >= endIndex) return base;
    if (!(await this.#log.refetch(index, signal))) return undefined;
    this.#report(
      `A part of ${archive.path} was damaged or missing, and has been fetched again. Check this disk for errors.`,
    );
    return base;
  }

  #isOutgrown(archive: Archive): boolean {
    const base = archive.bases.at(-1);
    if (base === undefined || performance.now() < this.#pausedUntilMs) return false;
    const logBytes = this.#sizeOf(archive.logs.filter(({ index }) => index >= base.index));
    // A base that is dated in the future, because the clocks were ahead, must be replaced too.
    const ageMs = Math.abs((archive.end?.atMs ?? base.madeAtMs) - base.madeAtMs);
    return logBytes > Math.max(renewal.logBytesMin, this.#sizeOf([base])) || ageMs > renewal.ageMsMax;
  }

  /** Downloads a base. The log continues to be appended meanwhile. */
  async #fetchBase({ path: folder, bases }: Archive, signal: AbortSignal): Promise<ArchiveBase> {
    const startedAtMs = performance.now();
    const unfinished = path.join(folder, "unfinished");
    try {
      await requireSpareRoom(folder, this.#sizeOf(bases.slice(-1)));
      const last = await writeBackup(unfinished, this.#link.fetchBase(signal), bases.at(-1)?.path);
      // The log must reach the base, or a restore could not tell that the archive is current.
      const { epoch } = await this.#log.catchUp(signal);
      if (last?.epoch !== epoch) throw new HoldfastError("unavailable", "The cluster has begun a new epoch.");
      const { index, madeAtMs, headerId } = last;
      const base = { epoch, index, madeAtMs, headerId, path: path.join(folder, baseName(last)) };
      await rename(unfinished, base.path);
      await syncFolder(folder);
      this.#pausedUntilMs = performance.now() + (performance.now() - startedAtMs) * renewal.pauseFactor;
      return base;
    } finally {
      // A failure here must not hide the outcome. The next download overwrites the files.
      await rm(unfinished, { recursive: true, force: true }).catch(ignoreSystemError);
    }
  }

  /** Deletes the oldest bases, and the log files that only they need. */
  async #prune(basesMax: number): Promise<void> {
    for (;;) {
      const { bases, logs } = await this.#measure();
      const [oldest, next] = bases;
      const isTooLarge = bases.length > retention.basesMin && this.#sizeOf([...bases, ...logs]) > retention.bytesMax;
      if (oldest === undefined || next === undefined || (bases.length <= basesMax && !isTooLarge)) return;
      // The last file that begins before the next base can contain entries after that base.
      const unneeded = logs.filter(({ index }) => index < next.index).slice(0, -1);
      for (const part of [oldest, ...unneeded]) await rm(part.path, { recursive: true });
    }
  }

  /** Deletes the recovery records of an earlier build, unless they may list changes that a recovery has lost. */
  async #removeRecoveryRecords({ epoch }: ArchiveBase): Promise<void> {
    const folder = path.join(this.#log.folder, "..", nodeFolderNames.recoveryRecords);
    if (((await readRecordsPosition(folder))?.idFloor ?? 0) === epoch)
      await rm(folder, { recursive: true, force: true });
  }

  /** Lists the archive, and updates the sizes of its parts. An unreadable part counts as empty. */
  async #measure(): Promise<Archive> {
    const archive = await readArchive(this.#log.folder);
    const sizeOf = async (...names: string[]) => (await stat(path.join(...names)).catch(ignoreSystemError))?.size ?? 0;
    this.#bases = archive.bases;
    this.#sizes = new Map();
    const measured = this.#blockSizes;
    this.#blockSizes = new Map();
    for (const { path: folder } of archive.bases) {
      const changedAtMs = (await stat(path.join(folder, backupBlocksName)).catch(ignoreSystemError))?.ctimeMs;
      const known = measured.get(folder);
      const sizeBytes =
        known !== undefined && known.changedAtMs === changedAtMs ? known.sizeBytes : await measureBlocks(folder);
      this.#blockSizes.set(folder, { changedAtMs, sizeBytes });
      this.#sizes.set(folder, sizeBytes + (await sizeOf(folder, metadataBackupName)));
    }
    for (const log of archive.logs) this.#sizes.set(log.path, await sizeOf(log.path));
    return archive;
  }

  #sizeOf(parts: readonly { readonly path: string }[]): number {
    return sumOf(parts, (part) => this.#sizes.get(part.path) ?? 0);
  }
}
