import { readdir, rename, rm } from "node:fs/promises";
import path from "node:path";
import { errorMessageOf, ignoreSystemError, isSystemError, minuteMs } from "@holdfast/base";
import type { BackupKeyOrder } from "@holdfast/proto/machines/v1/machines";
import { syncFolder } from "@holdfast/runtime/node";
import { BackupChecks } from "./backup-checks.ts";
import { writeBackup, type BackupPiece } from "./backup-folder.ts";
import { BackupKeyFile, type StoredKeys } from "./backup-key-file.ts";
import { backupName, backupTimeMs, isBackupRecent, planPruning } from "./plan.ts";

/** The delay before the first backup attempt, between failed attempts, and between checks of the backups. */
const pauseMs = minuteMs;

export interface BackupsOptions {
  readonly dataPath: string;
  /** The time between backups; 0 disables backups on this machine. */
  readonly intervalMs: number;
  /** Whether `backup.key` should replace the cluster's current backup key. */
  readonly isKeyNew: boolean;
  readonly fetch: (signal: AbortSignal) => AsyncIterable<BackupPiece>;
  readonly report: (line: string) => void;
}

/**
 * Keeps encrypted backups in `<data>/backups`. Every machine keeps its own backups, so they survive the loss of any
 * machine.
 */
export class Backups {
  /** A new public key that the leader has not adopted yet; empty if there is none. */
  newRecipient = "";
  readonly #options: BackupsOptions;
  readonly #folder: string;
  readonly #keyFile: BackupKeyFile;
  readonly #checks: BackupChecks;
  #isKeyNew: boolean;
  /** The public key that the leader currently encrypts backups for; empty if the cluster has no backup key. */
  #recipient = "";
  /** Whether the newest backup is damaged or was encrypted for a previous key. */
  #isNewestUnusable = false;
  #triedAtMs = performance.now();
  #checkedAtMs = performance.now();
  /** The running task: either the check of a backup, or the download of a new one. */
  #working: Promise<void> | undefined;
  #failure = "";
  #hasKeyFailed = false;
  /** The creation time of the newest intact backup, as of the last time that the folder was read. */
  #newestSeenMs = 0;

  constructor(options: BackupsOptions) {
    this.#options = options;
    this.#folder = path.join(options.dataPath, "backups");
    this.#keyFile = new BackupKeyFile(options.dataPath);
    this.#isKeyNew = options.isKeyNew;
    this.#checks = new BackupChecks(this.#folder);
    if (options.intervalMs > 0) this.#working = this.#check().finally(() => (this.#working = undefined));
  }

  /** Why the last attempt failed, or why its backup is unusable; empty if it succeeded. */
  get failure(): string {
    return this.#failure;
  }

  /** Returns the backup fields of `MachineCondition`. */
  async condition() {
    const { file } = await this.#keyFile.read();
    const damagedMs = (await this.#readTimesMs()).filter((atMs) => this.#checks.isDamaged(atMs));
    return {
      backupAtMs: BigInt(await this.#readNewestMs()),
      backupIntervalMs: BigInt(this.#options.intervalMs),
      backupFailure: this.#failure,
      damagedBackups: damagedMs.map((atMs) => this.#pathOf(atMs)),
      backupKeyFile: file === "missing" ? "" : this.#keyFile.path,
      isBackupKeyDamaged: file === "damaged",
    };
  }

  /** Reads the backup key and its copy. The result can be reused until the data folder changes. */
  readKeys(): Promise<StoredKeys> {
    return this.#keyFile.read();
  }

  /** Returns the fields of `StoredBackupKey`. */
  describeKeys(keys: StoredKeys) {
    return this.#keyFile.describe(keys, this.#recipient, performance.now());
  }

  /** Carries out the leader's order for the backup key. A disk error is reported once, and does not stop the machine. */
  async keepKeys(keys: StoredKeys, order: BackupKeyOrder, recipient: string): Promise<void> {
    try {
      await this.#keyFile.obey(keys, order, recipient);
      this.#hasKeyFailed = false;
    } catch (error) {
      if (!isSystemError(error)) throw error;
      if (!this.#hasKeyFailed)
        this.#options.report(`This machine cannot update its copy of the backup key: ${errorMessageOf(error)}`);
      this.#hasKeyFailed = true;
    }
  }

  /**
   * Handles a response from the leader. It creates the backup key if the cluster has none and needs one, and starts a
   * check or a backup if one is due.
   */
  async onAnswer(
    {
      recipient,
      mayMakeKey,
      needsKey,
    }: { readonly recipient: string; readonly mayMakeKey: boolean; readonly needsKey?: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    const { intervalMs } = this.#options;
    if (recipient === this.newRecipient) this.newRecipient = "";
    this.#isNewestUnusable ||= this.#recipient !== "" && recipient !== this.#recipient;
    this.#recipient = recipient;
    if (this.newRecipient !== "" || this.#working !== undefined) return;
    const lacksKey = recipient === "" && (intervalMs > 0 || needsKey === true);
    if (mayMakeKey && (lacksKey || this.#isKeyNew)) return this.#makeKey();
    if (intervalMs > 0) await this.#startDueWork(signal);
  }

  /** At rest, a check is due after almost every answer, so a backup must be able to follow it. */
  async #startDueWork(signal: AbortSignal): Promise<void> {
    const isCheckDue = performance.now() - this.#checkedAtMs >= pauseMs;
    if (!isCheckDue && !(await this.#isBackupDue())) return;
    const work = async (): Promise<void> => {
      if (isCheckDue) await this.#check();
      if (!isCheckDue || (await this.#isBackupDue())) await this.#fetch(signal);
    };
    this.#working = work().finally(() => (this.#working = undefined));
  }

  async #isBackupDue(): Promise<boolean> {
    const { intervalMs } = this.#options;
    if (performance.now() - this.#triedAtMs < Math.min(pauseMs, intervalMs)) return false;
    const isRecent = (atMs: number): boolean => isBackupRecent(atMs, Date.now(), intervalMs);
    // The cached time is checked first, so that the folder is only read when a backup may be due.
    return this.#isNewestUnusable || !(isRecent(this.#newestSeenMs) || isRecent(await this.#readNewestMs()));
  }

  /** Resolves when no backup is in progress. */
  async settled(): Promise<void> {
    await this.#working;
  }

  async #check(): Promise<void> {
    const newestMs = await this.#readNewestMs();
    const damagedMs = await this.#checks.checkNext(await this.#readTimesMs());
    this.#checkedAtMs = performance.now();
    if (damagedMs !== newestMs) return;
    const damage = `The backup ${this.#pathOf(newestMs)} is damaged`;
    this.#options.report(`${damage}, so a new backup will be created. Check this disk for errors.`);
    this.#failure = `${damage}.`;
    this.#isNewestUnusable = true;
    this.#triedAtMs = -Infinity;
  }

  async #makeKey(): Promise<void> {
    this.newRecipient = await this.#keyFile.readOrCreate();
    this.#isKeyNew = false;
    if (this.newRecipient === this.#recipient)
      return this.#options.report(
        `${this.#keyFile.path} is already the backup key. To create a new key, move this file away first.`,
      );
    this.#options.report(
      `Backups are saved to ${this.#folder}. You need ${this.#keyFile.path} to restore them, so move that file to a safe place off this machine.`,
    );
  }

  async #fetch(signal: AbortSignal): Promise<void> {
    const unfinished = path.join(this.#folder, "unfinished");
    const name = backupName(Date.now());
    try {
      const timesMs = await this.#readTimesMs();
      const previous = timesMs.length === 0 ? undefined : this.#pathOf(Math.max(...timesMs));
      await writeBackup(unfinished, this.#options.fetch(signal), previous);
      this.#checks.recheckDamaged();
      await rename(unfinished, path.join(this.#folder, name));
      await syncFolder(this.#folder);
      await this.#prune();
      this.#failure = "";
      this.#isNewestUnusable = false;
    } catch (error) {
      this.#failure = `The last attempt failed: ${errorMessageOf(error)}`;
      await rm(unfinished, { recursive: true, force: true }).catch(ignoreSystemError);
    }
    this.#triedAtMs = performance.now();
  }

  /** Deletes old backups. A damaged backup is kept for the usual time, but never in place of an intact one. */
  async #prune(): Promise<void> {
    const timesMs = await this.#readTimesMs();
    const intactMs = planPruning(timesMs.filter((atMs) => !this.#checks.isDamaged(atMs)));
    const damagedMs = planPruning(timesMs).filter((atMs) => this.#checks.isDamaged(atMs));
    for (const atMs of [...intactMs, ...damagedMs]) await rm(this.#pathOf(atMs), { recursive: true });
  }

  #pathOf(atMs: number): string {
    return path.join(this.#folder, backupName(atMs));
  }

  async #readNewestMs(): Promise<number> {
    this.#newestSeenMs = Math.max(0, ...(await this.#readTimesMs()).filter((atMs) => !this.#checks.isDamaged(atMs)));
    return this.#newestSeenMs;
  }

  /**
   * Returns the times of all backups. Backups with a future date, caused by an incorrect clock, are ignored so that
   * they cannot prevent new backups.
   */
  async #readTimesMs(): Promise<readonly number[]> {
    // An unreadable folder is treated as empty. The health check then warns that there is no backup, and the next
    // backup attempt reports the error.
    const names = (await readdir(this.#folder).catch(ignoreSystemError)) ?? [];
    return names.flatMap((name) => backupTimeMs(name) ?? []).filter((atMs) => atMs <= Date.now());
  }
}
