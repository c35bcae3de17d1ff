import { existsSync } from "node:fs";
import { mkdir, open, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import path from "node:path";
import {
  dayMs,
  errorMessageOf,
  ignoreSystemError,
  isHoldfastError,
  nodeFolderNames,
  parseChecksummed,
  stringifyChecksummed,
  type ErrorKind,
} from "@holdfast/base";
import { Semaphore } from "@holdfast/runtime";
import { writeFileDurably } from "@holdfast/runtime/node";
import { requireSpareRoom } from "../full-disk.ts";
import type { RecoveryPosition, LeaderLink } from "../leader-link.ts";
import { readEarlierRecords, type EarlierRecords } from "./earlier-records.ts";
import { backupName } from "./plan.ts";

/**
 * A rewrite removes outdated records from the file. The pause until the next rewrite is `restFactor` times the duration
 * of the last rewrite, but at least `restMsMin` and at most `restMsMax`.
 */
const rewriting = { restFactor: 200, restMsMin: 30_000, restMsMax: dayMs };

/** These errors occur during every leader change, so they are not reported. */
const transientKinds: readonly ErrorKind[] = ["notLeader", "unavailable", "deadline", "cancelled", "tooBusy"];

/** The position in the leader's records that a records file has reached, and the size of the file at that position. */
interface Written extends RecoveryPosition {
  readonly sizeBytes: number;
}

/** Content of `position.json`. */
interface Position extends Written {
  /** The wall-clock time at which the next rewrite is due. The value 0 means that it is due immediately. */
  readonly rewriteAtMs: number;
  /** The public backup key with which the cluster's keys are encrypted. */
  readonly recipient: string;
  /** The cluster's id floor, which changes with every recovery and restore. */
  readonly idFloor: number;
  /**
   * Whether the file starts with a full listing of the rows that control access. Files have this listing from feature
   * level 10.
   */
  readonly hasRows?: boolean;
}

/** How long the final update may delay a shutdown. */
const lastUpdateTimeoutMs = 2000;

type RecoverySource = Pick<LeaderLink, "fetchLabels" | "fetchBackup" | "awaitRevocation">;

/**
 * Stores the recovery records of all files next to the chunks of this machine's first node
 * (docs/reference/formats/recovery-records.md). Rewriting the records into a second file can take a long time, so new
 * records continue to be appended to the current file during a rewrite.
 */
export class RecoveryRecordStore {
  readonly #node: string;
  readonly #link: RecoverySource;
  readonly #report: (line: string) => void;
  #latest = { index: 0n, recipient: "", idFloor: 0 };
  /** The leader's log index at the last append, or 0 if nothing has been appended since startup. */
  #appendedIndex = 0n;
  /** The leader's log index at the last rewrite, or 0 if there has been no rewrite since startup. */
  #rewrittenIndex = 0n;
  /** The earliest time for a retry after a failure, or undefined if the last update succeeded. */
  #retryAtMs: number | undefined;
  /**
   * The file size that the last rewrite reached, even if that rewrite failed. The next rewrite requires at least this
   * much free space.
   */
  #rewrittenBytes = 0;
  #updating: Promise<void> | undefined;
  #rewriting: Promise<void> | undefined;
  #following: Promise<void> | undefined;
  /** Guards the records file (`files`) and `position.json`. */
  readonly #lock = new Semaphore(1);

  constructor(dataPath: string, link: RecoverySource, report: (line: string) => void) {
    this.#node = path.join(dataPath, "node-1");
    this.#link = link;
    this.#report = report;
  }

  /** Handles a response from the leader by fetching new records in the background. */
  onAnswer(latest: { readonly index: bigint } & Pick<Position, "recipient" | "idFloor">, signal: AbortSignal): void {
    this.#latest = latest;
    if (this.#retryAtMs !== undefined && performance.now() < this.#retryAtMs) return;
    this.#startFollowing(signal);
    if (latest.index === this.#rewrittenIndex) return;
    this.#updating ??= this.#tryUpdate(signal, false).finally(() => (this.#updating = undefined));
  }

  /**
   * The id floor in the leader's last response, or undefined if the leader has not responded yet. The id floor changes
   * with every recovery and restore.
   */
  get idFloor(): number | undefined {
    return this.#latest.index === 0n ? undefined : this.#latest.idFloor;
  }

  /**
   * Summarises the records from before the last recovery. Returns undefined until the leader has responded, or if the
   * folder is unreadable.
   */
  async earlierRecords(): Promise<EarlierRecords | undefined> {
    return this.idFloor === undefined ? undefined : readEarlierRecords(this.#node, this.idFloor);
  }

  /** Fetches the final changes if the leader responds quickly. Abort the signal that was passed to `onAnswer` first. */
  async stop(): Promise<void> {
    await this.#updating;
    await this.#rewriting;
    await this.#following;
    if (this.#latest.index > 0n) await this.#tryUpdate(AbortSignal.timeout(lastUpdateTimeoutMs), true);
    await this.#rewriting;
  }

  async #tryUpdate(signal: AbortSignal, isLast: boolean): Promise<void> {
    if (!existsSync(path.join(this.#node, nodeFolderNames.identity))) return;
    try {
      const isRewriteDue = await this.#lock.run(() => this.#update(signal, isLast));
      if (!isRewriteDue) return;
      this.#rewriting ??= this.#rewrite(signal)
        .then(() => (isLast ? undefined : this.#startFollowing(signal)))
        .catch(async (error: unknown) => {
          for (const name of ["files.new", "keys.new"])
            await rm(this.#pathOf(name), { force: true }).catch(ignoreSystemError);
          this.#noteFailure(error, signal);
        })
        .finally(() => (this.#rewriting = undefined));
    } catch (error) {
      this.#noteFailure(error, signal);
    }
  }

  #startFollowing(signal: AbortSignal): void {
    this.#following ??= this.#followRevocations(signal)
      .catch((error: unknown) => this.#noteFailure(error, signal))
      .finally(() => (this.#following = undefined));
  }

  /**
   * Appends each revocation to the records immediately, because the leader does not confirm a revocation to the user
   * until machines have recorded it (ADR 80).
   */
  async #followRevocations(signal: AbortSignal): Promise<void> {
    const isCurrent = (position: Position | undefined): position is Position & { readonly changeNumber: number } =>
      position?.hasRows === true && position.changeNumber !== undefined && position.idFloor === this.#latest.idFloor;
    let position = await this.#lock.run(() => this.#readPosition());
    while (isCurrent(position) && !signal.aborted) {
      await this.#link.awaitRevocation(position, signal);
      position = await this.#lock.run(async () => {
        const stored = await this.#readPosition();
        return isCurrent(stored) ? this.#appendChanges(stored, signal) : undefined;
      });
    }
  }

  #noteFailure(error: unknown, signal: AbortSignal): void {
    if (signal.aborted || (isHoldfastError(error) && transientKinds.includes(error.kind))) return;
    if (this.#retryAtMs === undefined)
      this.#report(
        isHoldfastError(error, "noSpace")
          ? `This machine will rewrite its recovery records when there is enough free space. ${error.message}`
          : `The recovery records of new files cannot be saved on this machine: ${errorMessageOf(error)}`,
      );
    // Back off only after a local disk failure. After any other error, retry at the leader's next response.
    this.#retryAtMs = performance.now() + (isHoldfastError(error) ? 0 : rewriting.restMsMin);
  }

  /** Appends the new records. Returns whether a rewrite is due. */
  async #update(signal: AbortSignal, isLast: boolean): Promise<boolean> {
    const { index, recipient, idFloor } = this.#latest;
    let position = await this.#readPosition();
    if (position?.idFloor !== idFloor) {
      // Keep the records from before a recovery, because they may list files that the restored masters lack. Records
      // without a stored position are kept too, because they may also date from before the recovery.
      const mayBeEarlier = position !== undefined || (idFloor !== 0 && existsSync(this.#pathOf("files")));
      if (mayBeEarlier) await rename(this.#pathOf(""), `${this.#pathOf("")}-before-${backupName(Date.now())}`);
      return true;
    }
    if (index !== this.#appendedIndex || isLast) {
      position = await this.#appendChanges(position, signal);
      this.#appendedIndex = index;
    }
    // The records are rewritten at every startup, which repairs any damage. Damage would otherwise go unnoticed,
    // because the records are only read during a restore.
    const isTime = this.#rewrittenIndex === 0n || Date.now() >= position.rewriteAtMs;
    const isDue = position.recipient !== recipient || (isTime && !isLast);
    if (!isDue) this.#retryAtMs = undefined;
    return isDue;
  }

  async #appendChanges(position: Position, signal: AbortSignal): Promise<Position> {
    const { needsFullListing, hasRows, ...reached } = await this.#append("files", position, signal);
    const isIncomplete = needsFullListing || (hasRows && position.hasRows !== true);
    const next = { ...position, ...reached, rewriteAtMs: isIncomplete ? 0 : position.rewriteAtMs };
    if (JSON.stringify(next) !== stringifyChecksummed(position)) await this.#writePosition(next);
    return next;
  }

  async #rewrite(signal: AbortSignal): Promise<void> {
    const { index, recipient, idFloor } = this.#latest;
    await requireSpareRoom(this.#node, this.#rewrittenBytes);
    const startedAtMs = performance.now();
    await mkdir(this.#pathOf(""), { recursive: true });
    const listed = await this.#append("files.new", { versionId: 0, sizeBytes: 0 }, signal);
    const restMs = (performance.now() - startedAtMs) * rewriting.restFactor;
    if (recipient !== "") {
      await writeFile(this.#pathOf("keys.new"), this.#link.fetchBackup(signal, true), { flush: true });
      await rename(this.#pathOf("keys.new"), this.#pathOf("keys.age"));
    }
    // Changes made during the listing are appended in two steps. The first step runs without the lock, so that the
    // second step, which holds the lock, has only a few changes left to append.
    const caughtUp = await this.#append("files.new", listed, signal);
    await this.#lock.run(async () => {
      const { needsFullListing, ...reached } = await this.#append("files.new", caughtUp, signal);
      if (this.#latest.idFloor !== idFloor) return;
      // Delete the old position first. If it survived a crash, the next append would truncate the new file to the size
      // of the old file.
      await rm(this.#pathOf(nodeFolderNames.recordsPosition), { force: true });
      await rename(this.#pathOf("files.new"), this.#pathOf("files"));
      const dueAtMs = Date.now() + Math.min(rewriting.restMsMax, Math.max(rewriting.restMsMin, Math.round(restMs)));
      await this.#writePosition({
        ...reached,
        rewriteAtMs: needsFullListing ? 0 : dueAtMs,
        recipient,
        idFloor,
        hasRows: listed.hasRows,
      });
      this.#rewrittenIndex = index;
      this.#retryAtMs = undefined;
    });
  }

  /**
   * Truncates a records file to `from.sizeBytes`, appends the leader's records after `from`, and returns the new
   * position.
   */
  async #append(
    name: "files" | "files.new",
    from: Written,
    signal: AbortSignal,
  ): Promise<Written & { readonly needsFullListing: boolean; readonly hasRows: boolean }> {
    let { versionId, changeNumber, sizeBytes } = from;
    let [needsFullListing, hasRows] = [false, false];
    await using file = await open(this.#pathOf(name), "a");
    await file.truncate(sizeBytes);
    for await (const response of this.#link.fetchLabels(from, signal)) {
      // Only a rewrite requires spare space, because deletions and compactions must be recorded even on a nearly full
      // disk.
      if (name === "files.new") {
        this.#rewrittenBytes = sizeBytes + response.data.length;
        await requireSpareRoom(this.#node, response.data.length);
      }
      await file.appendFile(response.data);
      sizeBytes += response.data.length;
      versionId = Number(response.throughVersionId);
      changeNumber = response.throughChangeNumber === undefined ? undefined : Number(response.throughChangeNumber);
      ({ needsFullListing, hasRows } = response);
    }
    if (sizeBytes > from.sizeBytes) await file.datasync();
    return { versionId, changeNumber, sizeBytes, needsFullListing, hasRows };
  }

  /**
   * Reads `position.json`. Returns undefined if it is unreadable or does not match the records file, in which case all
   * records are fetched again.
   */
  async #readPosition(): Promise<Position | undefined> {
    const text = await readFile(this.#pathOf(nodeFolderNames.recordsPosition), "utf8").catch(ignoreSystemError);
    const position = parseChecksummed(text ?? "") as Position | undefined;
    const file = await stat(this.#pathOf("files")).catch(ignoreSystemError);
    return position !== undefined && file !== undefined && file.size >= position.sizeBytes ? position : undefined;
  }

  #writePosition(position: Position): Promise<void> {
    return writeFileDurably(this.#pathOf(nodeFolderNames.recordsPosition), stringifyChecksummed(position));
  }

  #pathOf(name: string): string {
    return path.join(this.#node, nodeFolderNames.recoveryRecords, name);
  }
}
