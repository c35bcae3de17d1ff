import { existsSync } from "node:fs";
import { mkdir, open, readdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import path from "node:path";
import { ignoreSystemError, isHoldfastError, parseObject, type ErrorKind } from "@holdfast/base";
import { Semaphore } from "@holdfast/runtime";
import { writeFileDurably } from "@holdfast/runtime/node";
import { requireSpareRoom } from "../full-disk.ts";
import type { RecoveryPosition, LeaderLink } from "../leader-link.ts";
import { backupName } from "./plan.ts";

/** A rewrite drops the recovery records that are out of date. It may take one part in 200 of the time. */
const rewriting = { restFactor: 200, restMsMin: 30_000, restMsMax: 86_400_000 };

/** These errors accompany every change of leader, so they are not reported. */
const transientKinds: readonly ErrorKind[] = ["notLeader", "unavailable", "deadline", "cancelled", "tooBusy"];

/** What the first `sizeBytes` of a file of recovery records cover. */
interface Written extends RecoveryPosition {
  readonly sizeBytes: number;
}

/** Content of `position.json`. */
interface Position extends Written {
  /** Since 1970. */
  readonly rewriteAtMs: number;
  /** The backup key for which the cluster's keys are encrypted. */
  readonly recipient: string;
  /** Changes with every recovery and restore. */
  readonly idFloor: number;
  /** The file began with all recorded rows, as it does from feature level 10. */
  readonly hasRows?: boolean;
}

/** What a machine recorded before the last recovery. */
interface EarlierRecords {
  /** The newest version; 0 if there are no such records. */
  readonly versionId: number;
  /** Where the newest of them end; undefined if there are none, or that is not known. */
  readonly position: { readonly idFloor: bigint; readonly changeNumber: bigint } | undefined;
}

type RecoverySource = Pick<LeaderLink, "fetchLabels" | "fetchBackup" | "awaitRevocation">;

/**
 * Keeps the recovery records of all files beside the chunks of this machine's first node (docs/reference/formats/recovery-records.md). New
 * recovery records are appended also while a rewrite fills a second file, which can take long.
 */
export class RecoveryRecordStore {
  readonly #node: string;
  readonly #link: RecoverySource;
  readonly #report: (line: string) => void;
  #latest = { index: 0n, recipient: "", idFloor: 0 };
  #appendedIndex = 0n;
  #rewrittenIndex = 0n;
  #notBeforeMs = 0;
  /** How long the last rewrite became, finished or not. The next one waits for that much room. */
  #rewrittenBytes = 0;
  #updating: Promise<void> | undefined;
  #rewriting: Promise<void> | undefined;
  #following: Promise<void> | undefined;
  /** For `files` and `position.json`. */
  readonly #lock = new Semaphore(1);

  constructor(dataPath: string, link: RecoverySource, report: (line: string) => void) {
    this.#node = path.join(dataPath, "node-1");
    this.#link = link;
    this.#report = report;
  }

  /** Call it whenever the leader has answered. Fetches what is new, in the background. */
  onAnswer(latest: { readonly index: bigint } & Pick<Position, "recipient" | "idFloor">, signal: AbortSignal): void {
    this.#latest = latest;
    if (performance.now() < this.#notBeforeMs) return;
    this.#startFollowing(signal);
    if (latest.index === this.#rewrittenIndex) return;
    this.#updating ??= this.#tryUpdate(signal, false).finally(() => (this.#updating = undefined));
  }

  /** By the leader's last answer; undefined before the first. It changes with every recovery and restore. */
  get idFloor(): number | undefined {
    return this.#latest.index === 0n ? undefined : this.#latest.idFloor;
  }

  /** Undefined until the leader has answered, or if the folder can't be read. */
  async earlierRecords(): Promise<EarlierRecords | undefined> {
    if (this.#latest.index === 0n) return undefined;
    const names = existsSync(this.#node) ? await readdir(this.#node).catch(ignoreSystemError) : [];
    if (names === undefined) return undefined;
    let newest = 0;
    const ends: (readonly [idFloor: number, changeNumber: number])[] = [];
    for (const name of names.filter((one) => one === "labels" || one.startsWith("labels-before-"))) {
      const text =
        (await readFile(path.join(this.#node, name, "position.json"), "utf8").catch(ignoreSystemError)) ?? "";
      const { versionId, changeNumber, idFloor = this.#latest.idFloor } = parseObject(text) ?? {};
      if (name === "labels" && idFloor === this.#latest.idFloor) continue;
      if ([idFloor, changeNumber].every((one) => Number.isSafeInteger(one) && Number(one) >= 0))
        ends.push([Number(idFloor), Number(changeNumber)]);
      // Recovery records without a position may know anything.
      newest = Math.max(
        newest,
        Number.isSafeInteger(versionId) ? Math.abs(Number(versionId)) : Number.MAX_SAFE_INTEGER,
      );
    }
    const end = ends.toSorted((one, other) => one[0] - other[0] || one[1] - other[1]).at(-1);
    return { versionId: newest, position: end && { idFloor: BigInt(end[0]), changeNumber: BigInt(end[1]) } };
  }

  /** Fetches the last changes, if the leader answers at once. Abort the signal of `onAnswer` first. */
  async stop(): Promise<void> {
    await this.#updating;
    await this.#rewriting;
    await this.#following;
    if (this.#latest.index > 0n) await this.#tryUpdate(AbortSignal.timeout(2000), true);
    await this.#rewriting;
  }

  async #tryUpdate(signal: AbortSignal, isLast: boolean): Promise<void> {
    if (!existsSync(path.join(this.#node, "node.json"))) return;
    try {
      if (!(await this.#lock.run(() => this.#update(signal, isLast)))) return;
      this.#rewriting ??= this.#rewrite(signal)
        .then(() => (isLast ? undefined : this.#startFollowing(signal)))
        .catch(async (error: unknown) => {
          await rm(this.#at("files.new"), { force: true }).catch(ignoreSystemError);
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

  /** Appends each revocation immediately, because the leader acknowledges it only once it is recorded (ADR 80). */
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
    if (this.#notBeforeMs === 0)
      this.#report(
        isHoldfastError(error, "noSpace")
          ? `The recovery records on this machine are written anew once there is room. ${error.message}`
          : `The recovery records of new files can't be kept on this machine: ${String(error)}`,
      );
    // Only a failing local disk is given a rest; the leader is asked again at its next answer.
    this.#notBeforeMs = performance.now() + (isHoldfastError(error) ? 0 : rewriting.restMsMin);
  }

  /** Appends what is new. Returns whether a rewrite is due. */
  async #update(signal: AbortSignal, isLast: boolean): Promise<boolean> {
    const { index, recipient, idFloor } = this.#latest;
    let position = await this.#readPosition();
    if (position?.idFloor !== idFloor) {
      // Records from before a recovery may know files that the restored masters lack. Without a position, these may be such.
      const mayBeEarlier = position !== undefined || (idFloor !== 0 && existsSync(this.#at("files")));
      if (mayBeEarlier) await rename(this.#at(""), `${this.#at("")}-before-${backupName(Date.now())}`);
      return true;
    }
    if (index !== this.#appendedIndex || isLast) {
      position = await this.#appendChanges(position, signal);
      this.#appendedIndex = index;
    }
    // Nothing reads these files before a restore, so every start writes them anew: that ends any damage.
    const isTime = this.#rewrittenIndex === 0n || Date.now() >= position.rewriteAtMs;
    const isDue = position.recipient !== recipient || (isTime && !isLast);
    if (!isDue) this.#notBeforeMs = 0;
    return isDue;
  }

  async #appendChanges(position: Position, signal: AbortSignal): Promise<Position> {
    const { needsFullListing, hasRows, ...reached } = await this.#append("files", position, signal);
    const isIncomplete = needsFullListing || (hasRows && position.hasRows !== true);
    const next = { ...position, ...reached, rewriteAtMs: isIncomplete ? 0 : position.rewriteAtMs };
    if (JSON.stringify(next) !== JSON.stringify(position)) await this.#writePosition(next);
    return next;
  }

  async #rewrite(signal: AbortSignal): Promise<void> {
    const { index, recipient, idFloor } = this.#latest;
    await requireSpareRoom(this.#node, this.#rewrittenBytes);
    const startedAtMs = performance.now();
    await mkdir(this.#at(""), { recursive: true });
    const listed = await this.#append("files.new", { versionId: 0, sizeBytes: 0 }, signal);
    const restMs = (performance.now() - startedAtMs) * rewriting.restFactor;
    if (recipient !== "") {
      await writeFile(this.#at("keys.new"), this.#link.fetchBackup(signal, true), { flush: true });
      await rename(this.#at("keys.new"), this.#at("keys.age"));
    }
    // The new file catches up twice: with what happened during the listing, and under the lock with the little since.
    const nearly = await this.#append("files.new", listed, signal);
    await this.#lock.run(async () => {
      const { needsFullListing, ...reached } = await this.#append("files.new", nearly, signal);
      if (this.#latest.idFloor !== idFloor) return;
      // The old position would cut the new file short after a crash.
      await rm(this.#at("position.json"), { force: true });
      await rename(this.#at("files.new"), this.#at("files"));
      const dueAtMs = Date.now() + Math.min(rewriting.restMsMax, Math.max(rewriting.restMsMin, Math.round(restMs)));
      await this.#writePosition({
        ...reached,
        rewriteAtMs: needsFullListing ? 0 : dueAtMs,
        recipient,
        idFloor,
        hasRows: listed.hasRows,
      });
      this.#rewrittenIndex = index;
      this.#notBeforeMs = 0;
    });
  }

  async #append(
    name: string,
    from: Written,
    signal: AbortSignal,
  ): Promise<Written & { readonly needsFullListing: boolean; readonly hasRows: boolean }> {
    let { versionId, changeNumber, sizeBytes } = from;
    let [needsFullListing, hasRows] = [false, false];
    await using file = await open(this.#at(name), "a");
    await file.truncate(sizeBytes);
    for await (const response of this.#link.fetchLabels(from, signal)) {
      // Deletions and compactions are appended also on a full disk; a second file can wait.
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

  /** Returns undefined if the position is unreadable or does not fit the file. The records are then fetched again. */
  async #readPosition(): Promise<Position | undefined> {
    const text = await readFile(this.#at("position.json"), "utf8").catch(ignoreSystemError);
    const position = parseObject(text ?? "") as Position | undefined;
    const file = await stat(this.#at("files")).catch(ignoreSystemError);
    return position !== undefined && file !== undefined && file.size >= position.sizeBytes ? position : undefined;
  }

  #writePosition(position: Position): Promise<void> {
    return writeFileDurably(this.#at("position.json"), JSON.stringify(position));
  }

  #at(name: string): string {
    return path.join(this.#node, "labels", name);
  }
}
