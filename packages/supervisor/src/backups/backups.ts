import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { errorMessageOf, HoldfastError, ignoreSystemError, isSystemError } from "@holdfast/base";
import { saveFile, syncFolder, toDiskError } from "@holdfast/runtime/node";
import { whileSpareRoom } from "../full-disk.ts";
import { isBackupDamaged, writeBackupChecksum } from "./backup-checksum.ts";
import { backupName, backupTimeMs, planPruning } from "./plan.ts";

/** The time before the first attempt, and between attempts that fail. */
const pauseMs = 60_000;

export interface BackupsOptions {
  readonly dataPath: string;
  /** 0 = this machine keeps none. */
  readonly intervalMs: number;
  /** Replace the cluster's key by `backup.key`. */
  readonly isKeyNew: boolean;
  readonly fetch: (signal: AbortSignal) => AsyncIterable<Uint8Array>;
  readonly report: (line: string) => void;
}

/** Keeps encrypted backups in `<data>/backups`. Every machine does, so they outlive any of them. */
export class Backups {
  /** A public key that the leader has yet to take; otherwise empty. */
  newRecipient = "";
  readonly #options: BackupsOptions;
  readonly #folder: string;
  readonly #keyFile: string;
  #isKeyNew: boolean;
  #recipient = "";
  /** The newest backup is of no use: it is damaged, or for an earlier key. */
  #isNewestUseless = false;
  #checkedKey = { text: "", isDamaged: true };
  #triedAtMs = performance.now();
  /** The check of the newest backup at the start, or the making of a new one. */
  #working: Promise<void> | undefined;
  #failure = "";
  /** The time of the newest backup when the folder was last read. */
  #newestSeenMs = 0;

  constructor(options: BackupsOptions) {
    this.#options = options;
    this.#folder = path.join(options.dataPath, "backups");
    this.#keyFile = path.join(options.dataPath, "backup.key");
    this.#isKeyNew = options.isKeyNew;
    this.#working = this.#checkNewest().finally(() => (this.#working = undefined));
  }

  /** Why the last attempt failed; otherwise empty. */
  get failure(): string {
    return this.#failure;
  }

  /** Its part of `MachineCondition`. */
  async condition() {
    return {
      backupAtMs: BigInt(await this.#newestMs()),
      backupIntervalMs: BigInt(this.#options.intervalMs),
      backupFailure: this.#failure,
      backupKeyFile: existsSync(this.#keyFile) ? this.#keyFile : "",
      isBackupKeyDamaged: await this.#isKeyDamaged(),
    };
  }

  /** Call it whenever the leader has answered. Makes the key if the cluster has none, and begins a backup that is due. */
  async onAnswer(
    { recipient, mayMakeKey }: { readonly recipient: string; readonly mayMakeKey: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    const { intervalMs } = this.#options;
    if (recipient === this.newRecipient) this.newRecipient = "";
    this.#isNewestUseless ||= this.#recipient !== "" && recipient !== this.#recipient;
    this.#recipient = recipient;
    if (intervalMs === 0 || this.newRecipient !== "" || this.#working !== undefined) return;
    if (mayMakeKey && (recipient === "" || this.#isKeyNew)) return this.#makeKey();
    if (performance.now() - this.#triedAtMs < Math.min(pauseMs, intervalMs)) return;
    const isRecent = (atMs: number): boolean => atMs <= Date.now() && Date.now() - atMs < intervalMs;
    if (!this.#isNewestUseless && (isRecent(this.#newestSeenMs) || isRecent(await this.#newestMs()))) return;
    this.#working = this.#fetch(signal).finally(() => (this.#working = undefined));
  }

  /** Resolves when no backup is under way. */
  async settled(): Promise<void> {
    await this.#working;
  }

  async #checkNewest(): Promise<void> {
    const newestMs = await this.#newestMs();
    const folder = path.join(this.#folder, backupName(newestMs));
    if (this.#options.intervalMs === 0 || newestMs === 0 || !(await isBackupDamaged(folder))) return;
    this.#options.report(`The backup ${folder} is damaged. A new one is made. Check this disk.`);
    this.#isNewestUseless = true;
    this.#triedAtMs = -Infinity;
  }

  /** An administrator who takes a damaged key away would have nothing that opens the backups. */
  async #isKeyDamaged(): Promise<boolean> {
    let text: string;
    try {
      text = await readFile(this.#keyFile, "utf8");
    } catch (error) {
      if (!isSystemError(error)) throw error;
      // A key that was moved away, or that only the administrator may read, is not damaged.
      return !["ENOENT", "EACCES"].includes(error.code) && toDiskError("read", error).kind !== "tooBusy";
    }
    if (text !== this.#checkedKey.text) this.#checkedKey = { text, isDamaged: (await recipientOf(text)) === "" };
    return this.#checkedKey.isDamaged;
  }

  async #makeKey(): Promise<void> {
    const age = await import("age-encryption");
    const text = await saveFile(this.#keyFile, async () => `${await age.generateIdentity()}\n`);
    this.newRecipient = await recipientOf(text);
    if (this.newRecipient === "")
      throw new HoldfastError("dataLoss", `${this.#keyFile} is damaged. Delete it, and a new key is made.`);
    this.#isKeyNew = false;
    if (this.newRecipient === this.#recipient)
      return this.#options.report(`${this.#keyFile} is the present key already. Move it away to get a new one.`);
    this.#options.report(`Backups go to ${this.#folder}. Only ${this.#keyFile} opens them: move it off this machine.`);
  }

  async #fetch(signal: AbortSignal): Promise<void> {
    const unfinished = path.join(this.#folder, "unfinished");
    const name = backupName(Date.now());
    try {
      await mkdir(unfinished, { recursive: true });
      await writeFile(path.join(unfinished, "metadata.age"), whileSpareRoom(unfinished, this.#options.fetch(signal)), {
        flush: true,
      });
      await writeBackupChecksum(unfinished);
      await syncFolder(unfinished);
      await rename(unfinished, path.join(this.#folder, name));
      await syncFolder(this.#folder);
      for (const atMs of planPruning(await this.#timesMs()))
        await rm(path.join(this.#folder, backupName(atMs)), { recursive: true });
      this.#failure = "";
      this.#isNewestUseless = false;
    } catch (error) {
      this.#failure = `The last attempt failed: ${errorMessageOf(error)}`;
      await rm(unfinished, { recursive: true, force: true }).catch(ignoreSystemError);
    }
    this.#triedAtMs = performance.now();
  }

  async #newestMs(): Promise<number> {
    this.#newestSeenMs = Math.max(0, ...(await this.#timesMs()));
    return this.#newestSeenMs;
  }

  /** Backups from the future were made while the clock was wrong; they must not keep new ones from being made. */
  async #timesMs(): Promise<readonly number[]> {
    // An unreadable folder has no usable backup. Health then warns, and the next attempt reports the error.
    const names = (await readdir(this.#folder).catch(ignoreSystemError)) ?? [];
    return names.flatMap((name) => backupTimeMs(name) ?? []).filter((atMs) => atMs <= Date.now());
  }
}

/** The public key for the content of a key file; empty if that is damaged. Keys of age have a checksum. */
async function recipientOf(keyText: string): Promise<string> {
  const age = await import("age-encryption");
  try {
    return await age.identityToRecipient(/^AGE-SECRET-KEY-\S+/m.exec(keyText)?.[0] ?? "");
  } catch {
    // The library throws a plain error for a malformed key.
    return "";
  }
}
