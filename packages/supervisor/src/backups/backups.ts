import { existsSync } from "node:fs";
import { mkdir, readdir, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { keepFile, syncFolder } from "@holdfast/runtime/node";
import { whileSpareRoom } from "../full-disk.ts";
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
  #isKeyChanged = false;
  #triedAtMs = performance.now();
  #fetching: Promise<void> | undefined;
  #failure = "";

  constructor(options: BackupsOptions) {
    this.#options = options;
    this.#folder = path.join(options.dataPath, "backups");
    this.#keyFile = path.join(options.dataPath, "backup.key");
    this.#isKeyNew = options.isKeyNew;
  }

  /** Its part of `MachineCondition`. */
  async condition() {
    return {
      backupAtMs: BigInt(await this.#newestMs()),
      backupIntervalMs: BigInt(this.#options.intervalMs),
      backupFailure: this.#failure,
      backupKeyFile: existsSync(this.#keyFile) ? this.#keyFile : "",
    };
  }

  /** Call it whenever the leader has answered. Makes the key if the cluster has none, and begins a backup that is due. */
  async onAnswer(
    { recipient, mayMakeKey }: { readonly recipient: string; readonly mayMakeKey: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    const { intervalMs } = this.#options;
    if (recipient === this.newRecipient) this.newRecipient = "";
    this.#isKeyChanged ||= this.#recipient !== "" && recipient !== this.#recipient;
    this.#recipient = recipient;
    if (intervalMs === 0 || this.newRecipient !== "" || this.#fetching !== undefined) return;
    if (mayMakeKey && (recipient === "" || this.#isKeyNew)) return this.#makeKey();
    if (performance.now() - this.#triedAtMs < Math.min(pauseMs, intervalMs)) return;
    if (!this.#isKeyChanged && Date.now() - (await this.#newestMs()) < intervalMs) return;
    this.#fetching = this.#fetch(signal).finally(() => (this.#fetching = undefined));
  }

  /** Resolves when no backup is under way. */
  async settled(): Promise<void> {
    await this.#fetching;
  }

  async #makeKey(): Promise<void> {
    const age = await import("age-encryption");
    const text = await keepFile(this.#keyFile, async () => `${await age.generateIdentity()}\n`);
    this.newRecipient = await age.identityToRecipient(/^AGE-SECRET-KEY-\S+/m.exec(text)?.[0] ?? "");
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
      await syncFolder(unfinished);
      await rename(unfinished, path.join(this.#folder, name));
      await syncFolder(this.#folder);
      for (const atMs of planPruning(await this.#timesMs()))
        await rm(path.join(this.#folder, backupName(atMs)), { recursive: true });
      this.#failure = "";
      this.#isKeyChanged = false;
    } catch (error) {
      this.#failure = `The last attempt failed: ${error instanceof Error ? error.message : String(error)}`;
      await rm(unfinished, { recursive: true, force: true }).catch(() => undefined);
    }
    this.#triedAtMs = performance.now();
  }

  async #newestMs(): Promise<number> {
    return Math.max(0, ...(await this.#timesMs()));
  }

  /** Backups from the future were made while the clock was wrong; they must not keep new ones from being made. */
  async #timesMs(): Promise<readonly number[]> {
    const names = await readdir(this.#folder).catch(() => []);
    return names.flatMap((name) => backupTimeMs(name) ?? []).filter((atMs) => atMs <= Date.now());
  }
}
