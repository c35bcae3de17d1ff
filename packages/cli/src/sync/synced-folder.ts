import { hostname } from "node:os";
import { backOffMs, hourMs, ignoreHoldfastError, isHoldfastError, minuteMs, secondMs, sumOf } from "@holdfast/base";
import { createNodeClock } from "@holdfast/runtime/node";
import { SyncEngine, type PassResult, type SyncStatus, type SyncStep } from "@holdfast/sync";
import { toHoldfastError } from "../call-errors.ts";
import type { CommandContext } from "../command.ts";
import { formatTime, printable } from "../output.ts";
import { Progress } from "../progress.ts";
import { watchChanges, type Session } from "../session.ts";
import { pause } from "../transfer/retry.ts";
import { isInterruption } from "../transfer/upload-parts.ts";
import { FolderWatcher } from "./folder-watcher.ts";
import { IgnoreRules } from "./ignore-rules.ts";
import { LocalDisk } from "./local-disk.ts";
import { RemoteFolder } from "./remote-folder.ts";
import { describeAttention, takeAnswer, writeStatus } from "./status-file.ts";
import { StoredState } from "./stored-state.ts";

/** A pass begins once nothing has changed for `quietMs`, but no later than `gatherMsMax` after the first change. */
const quietMs = 50;
const gatherMsMax = 2 * secondMs;
/** `--once` gives up on reaching a moment without changes after this many passes. */
const passesMax = 20;
/** The stream of changes has heartbeats, so this much silence means that its connection is lost, as after a sleep. */
const silenceMsMax = minuteMs;
const reconnectPauses = { minMs: secondMs, maxMs: 30 * secondMs };
const unknownStatus: SyncStatus = { isUpToDate: false, stuck: [], conflicts: [], held: [] };

export interface SyncedFolderOptions {
  readonly session: Session;
  /** The absolute path of the local folder, without links. */
  readonly root: string;
  readonly remote: { readonly path: string; readonly entryId: bigint };
  readonly excluded: readonly string[];
}

/** Connects the sync engine to a real folder, a server and the terminal, and decides when it runs. */
export class SyncedFolder implements Disposable {
  readonly #options: SyncedFolderOptions;
  readonly #context: CommandContext;
  readonly #state: StoredState;
  readonly #disk: LocalDisk;
  readonly #rules: IgnoreRules;
  readonly #engine: SyncEngine;
  #progress: Progress | undefined;
  #status = { ...unknownStatus, error: undefined as string | undefined, sinceMs: Date.now() };
  /** A dry run writes no status, and so keeps that of the last real run. */
  #hasWrittenStatus = false;
  /** The number of changes that have been noticed on either side. */
  #changeCount = 0;
  #wake: (() => void) | undefined;

  /** Errors: locked if another process syncs the folder, and those of the disk. */
  constructor(options: SyncedFolderOptions, context: CommandContext) {
    const { session, root, remote, excluded } = options;
    const { output, signal } = context;
    [this.#options, this.#context] = [options, context];
    const state = StoredState.open(root, (reason) =>
      output.note(`The stored state cannot be used (${reason}), so the folders are merged and nothing is deleted.`),
    );
    const disk = new LocalDisk(root);
    [this.#state, this.#disk, this.#rules] = [state, disk, new IgnoreRules(root, excluded)];
    const startProgress = (name: string, sizeBytes: number) => this.#shownProgress().file(name, sizeBytes);
    const server = new RemoteFolder({ session, rootId: remote.entryId, disk, startProgress, signal });
    const conflictLabel = (): string => `${hostname().replace(/\..*/, "")} ${formatTime(Date.now()).slice(0, 10)}`;
    this.#engine = new SyncEngine(
      { disk, server, state, clock: createNodeClock(), isIgnored: this.#rules.isIgnored, conflictLabel },
      {
        onPlanned: (steps) => {
          this.#setStatus({ ...this.#status, isUpToDate: false }, undefined);
          this.#addToTotals(steps);
        },
        onDone: (step) => this.#report(step),
        answerHeld: (held) => takeAnswer(root, held),
      },
      signal,
    );
  }

  /** Prints what a sync would begin with. */
  async preview(): Promise<void> {
    this.#rules.reload();
    for (const step of await this.#engine.preview()) this.#report(step);
  }

  /** Syncs until only stuck items remain. */
  async syncOnce(): Promise<SyncStatus> {
    for (let passCount = 1; ; passCount++) {
      const { status, continuesInMs } = await this.#runPass("all");
      if (this.#rules.reload()) continue;
      if (continuesInMs === undefined || passCount === passesMax) return status;
      await pause(continuesInMs, this.#context.signal);
    }
  }

  /** Syncs until the signal is aborted, or until an error occurs that waiting cannot resolve. */
  async syncContinuously(): Promise<never> {
    const { signal } = this.#context;
    using watcher = new FolderWatcher(this.#options.root, () => this.#noteChange());
    this.#disk.onListing = (path, identity) => watcher.add(path, identity);
    using cleanup = new DisposableStack();
    const stopped = cleanup.adopt(new AbortController(), (controller) => controller.abort());
    void this.#followServer(stopped.signal);
    // The wall clock continues while a computer sleeps, so a scan of everything follows a long sleep.
    let scannedAllAtMs = 0;
    for (let failureCount = 0; ;) {
      const [seenCount, changed] = [this.#changeCount, watcher.take()];
      const intervalMs = watcher.isIncomplete ? minuteMs : hourMs;
      const scansAll = failureCount > 0 || Math.abs(Date.now() - scannedAllAtMs) >= intervalMs;
      if (scansAll) scannedAllAtMs = Date.now();
      try {
        const {
          status,
          continuesInMs = intervalMs,
          retriesInMs = intervalMs,
        } = await this.#runPass(scansAll ? "all" : changed);
        failureCount = 0;
        watcher.retain((identity) => this.#engine.hasLocalFolder(identity));
        const answerInMs = status.held.length > 0 ? 2 * secondMs : intervalMs;
        await this.#awaitChange(seenCount, Math.min(continuesInMs, retriesInMs, answerInMs, intervalMs));
      } catch (error) {
        const isTemporary = isInterruption(error) || isHoldfastError(error, "noSpace");
        if (!isTemporary || isHoldfastError(error, "cancelled", "unauthenticated")) throw error;
        await pause(backOffMs(reconnectPauses, failureCount++, Math.random()), signal);
      }
    }
  }

  [Symbol.dispose](): void {
    if (this.#hasWrittenStatus)
      writeStatus(this.#options.root, { ...this.#status, remote: this.#options.remote.path, pid: undefined });
    this.#state[Symbol.dispose]();
  }

  async #runPass(changed: ReadonlySet<string> | "all"): Promise<PassResult> {
    try {
      const result = await this.#engine.runPass(this.#rules.reload() ? "all" : changed);
      this.#setStatus(result.status, undefined);
      return result;
    } catch (error) {
      if (isHoldfastError(error) && error.kind !== "cancelled")
        this.#setStatus({ ...this.#status, isUpToDate: false }, error.message);
      throw error;
    } finally {
      this.#progress?.stop();
      this.#progress = undefined;
    }
  }

  #setStatus({ isUpToDate, stuck, conflicts, held }: SyncStatus, error: string | undefined): void {
    const { root, remote } = this.#options;
    const before = this.#status;
    const status = { isUpToDate, stuck, conflicts, held, error, sinceMs: before.sinceMs };
    if (this.#hasWrittenStatus && JSON.stringify(status) === JSON.stringify(before)) return;
    this.#hasWrittenStatus = true;
    this.#status = { ...status, sinceMs: Date.now() };
    writeStatus(root, { ...this.#status, remote: remote.path, pid: process.pid });
    const known = new Set(describeAttention(before));
    for (const line of describeAttention(status)) if (!known.has(line)) this.#note(line);
  }

  /** Wakes the loop for every change that the server reports. The stream carries nothing that the pass relies on. */
  async #followServer(signal: AbortSignal): Promise<void> {
    for (let failureCount = 0; !signal.aborted; failureCount++) {
      const silence = new AbortController();
      using timeout = setTimeout(() => silence.abort(), silenceMsMax);
      try {
        let isFirst = true;
        for await (const message of watchChanges(this.#options.session, AbortSignal.any([signal, silence.signal]))) {
          // Something may have changed before the stream began.
          if (isFirst || message.isReset || message.changes.length > 0) this.#noteChange();
          [isFirst, failureCount] = [false, 0];
          timeout.refresh();
        }
      } catch (error) {
        if (toHoldfastError(error).kind === "unauthenticated") this.#noteChange();
      }
      await pause(backOffMs(reconnectPauses, failureCount, Math.random()), signal).catch(ignoreHoldfastError);
    }
  }

  #noteChange(): void {
    this.#changeCount++;
    this.#wake?.();
  }

  async #awaitChange(seenCount: number, timeoutMs: number): Promise<void> {
    const { signal } = this.#context;
    const changed = new AbortController();
    this.#wake = () => changed.abort();
    if (this.#changeCount === seenCount)
      await pause(timeoutMs, AbortSignal.any([signal, changed.signal])).catch(ignoreHoldfastError);
    this.#wake = undefined;
    for (let [waitedMs, count] = [0, -1]; count !== this.#changeCount && waitedMs < gatherMsMax; waitedMs += quietMs) {
      count = this.#changeCount;
      await pause(quietMs, signal);
    }
  }

  #shownProgress(): Progress {
    return (this.#progress ??= new Progress(this.#context.output));
  }

  #addToTotals(steps: readonly SyncStep[]): void {
    const transfers = steps.filter(
      ({ operation: { kind }, path }) => /create|update/.test(kind) && !path.endsWith("/"),
    );
    if (transfers.length === 0) return;
    const { filesTotal, bytesTotal } = this.#shownProgress().counts;
    this.#shownProgress().setTotals(
      filesTotal + transfers.length,
      bytesTotal + sumOf(transfers, (one) => one.sizeBytes),
    );
  }

  #report({ operation, path }: SyncStep): void {
    if (!("side" in operation) || operation.kind === "keep" || operation.kind === "park") return;
    const action = actionWords[operation.kind][operation.side];
    this.#context.output.record({ messageType: "step", action, path });
    if (!this.#context.output.isJson) this.#note(`${action}: ${printable(path)}`);
  }

  #note(line: string): void {
    if (this.#progress === undefined) this.#context.output.note(line);
    else this.#progress.interject(line);
  }
}

const actionWords = {
  create: { local: "download", remote: "upload" },
  update: { local: "download", remote: "upload" },
  move: { local: "move here", remote: "move on server" },
  delete: { local: "delete here", remote: "delete on server" },
} as const;
