import { handledElsewhere } from "@holdfast/base";
import type { Clock, Timers } from "@holdfast/runtime";
import type { Message } from "../core/messages.ts";
import type { PersistRequest } from "../core/output.ts";
import type { LogStore } from "../log-store/log-store.ts";
import type { PromiseMemory } from "./membership/promises.ts";
import type { SnapshotInstaller } from "./snapshot/snapshot-installer.ts";

export interface LogWriterOptions {
  readonly store: Pick<LogStore, "append" | "mark" | "isMarked">;
  readonly timers: Timers;
  readonly clock: Clock;
  readonly installer: Pick<SnapshotInstaller, "install">;
  /** The other members' promises, which are written together with the log. */
  readonly promises: Pick<PromiseMemory, "takeDue" | "takeChanged" | "isChanged">;
}

/** Writes the core's persist requests to the log in order. During the installation of a snapshot, later requests wait. */
export class LogWriter {
  readonly #options: LogWriterOptions;
  /** Resolves when the current installation and all requests that wait for it are durable. */
  #installing: Promise<void> | undefined;
  /** Requests that are delayed until the messages from the same turn of the event loop have been sent. */
  #waiting: { readonly request: PersistRequest; readonly begin: (written: Promise<void>) => void }[] = [];

  constructor(options: LogWriterOptions) {
    this.#options = options;
  }

  /**
   * Resolves when this request and all earlier ones are durable. If entries are sent in the same turn of the event loop,
   * the write begins after that turn, so that followers write at the same time as this node (dissertation §10.2.1).
   */
  write(request: PersistRequest, sent: readonly Message[] = []): Promise<void> {
    if (this.#waiting.length === 0) {
      if (!sent.some(hasEntries)) return this.#begin(request);
      this.#options.timers.after(0, () => this.#beginWaiting());
    }
    return new Promise((begin) => this.#waiting.push({ request, begin }));
  }

  /** Whether `writePromises` has anything left to write. */
  get hasIdleWork(): boolean {
    return this.#options.promises.isChanged || !this.#options.store.isMarked;
  }

  /** Writes the other members' promises, if no other write has included them. Errors: see `LogStore.append`. */
  async writePromises(): Promise<void> {
    const { store } = this.#options;
    const promises = this.#options.promises.takeChanged();
    if (promises === undefined) await store.mark();
    else await store.append({ promises, append: [], mustSync: true });
  }

  /** Starts the waiting requests, and waits for a running installation. */
  async settled(): Promise<void> {
    this.#beginWaiting();
    // The caller of `write` gets the error.
    await this.#installing?.catch(handledElsewhere);
  }

  #beginWaiting(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { request, begin } of waiting) begin(this.#begin(request));
  }

  #begin(request: PersistRequest): Promise<void> {
    const { store, clock } = this.#options;
    if (this.#installing === undefined && request.snapshot === undefined) {
      const promises = this.#options.promises.takeDue(clock.monotonicMs());
      return store.append(promises === undefined ? request : { ...request, promises });
    }
    const written = (this.#installing ?? Promise.resolve()).then(() => this.#writeOne(request));
    this.#installing = written;
    const end = (): void => {
      if (this.#installing === written) this.#installing = undefined;
    };
    written.then(end, end);
    return written;
  }

  async #writeOne(request: PersistRequest): Promise<void> {
    const { store, installer } = this.#options;
    if (request.snapshot === undefined) return store.append(request);
    await installer.install(request.snapshot, () => store.append(request));
  }
}

function hasEntries(message: Message): boolean {
  return message.kind === "appendRequest" && message.entries.length > 0;
}
