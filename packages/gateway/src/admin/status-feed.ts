import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import { GetClusterStatusRequestSchema, type GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import type { WatchResponse } from "@holdfast/proto/master/v1/watch";
import type { Timer, Timers } from "@holdfast/runtime";
import { Mailbox } from "../fs/feed/mailbox.ts";
import type { Masters } from "../fs/ports.ts";

const intervalMs = 1000;
const timeoutMs = 3000;
/** Watchers get the error only after this many failures in a row, so that an election does not disconnect them. */
const failuresMax = 5;
const watchersMax = 200;

/**
 * Shares one cluster status query among all watchers. While there are watchers, the query runs every second and
 * whenever a node changes. Slow watchers skip intermediate states.
 */
export class StatusFeed {
  readonly #masters: Masters;
  readonly #timers: Timers;
  readonly #watchers = new Set<Mailbox<GetClusterStatusResponse>>();
  readonly #stop = new AbortController();
  #timer: Timer | undefined;
  #isAsking = false;
  #isRefreshDue = false;
  #failureCount = 0;

  constructor(masters: Masters, timers: Timers) {
    this.#masters = masters;
    this.#timers = timers;
  }

  /** Ends all watches. */
  stop(): void {
    this.#stop.abort();
    this.#timer?.cancel();
    for (const watcher of this.#watchers) watcher.close();
  }

  /** Handles a message of the change feed. */
  onChange(message: WatchResponse): void {
    if (message.isReset || message.changes.some(({ change }) => change.case === "node")) this.#ask();
  }

  /**
   * Yields the current status and every later update. Errors: tooBusy, unavailable (there has been no leader for
   * several seconds), cancelled.
   */
  async *watch(signal: AbortSignal): AsyncGenerator<GetClusterStatusResponse> {
    if (this.#watchers.size >= watchersMax)
      throw new HoldfastError("tooBusy", "This gateway has reached its limit of open status streams. Try again later.");
    const mailbox = new Mailbox<GetClusterStatusResponse>(1, (_held, newest) => [newest]);
    const leave = (): void => mailbox.close();
    signal.addEventListener("abort", leave, { once: true });
    if (this.#stop.signal.aborted || signal.aborted) leave();
    this.#watchers.add(mailbox);
    this.#timer ??= this.#timers.every(intervalMs, () => this.#ask());
    this.#ask();
    try {
      yield* mailbox;
    } finally {
      signal.removeEventListener("abort", leave);
      this.#watchers.delete(mailbox);
      if (this.#watchers.size === 0) {
        this.#timer?.cancel();
        this.#timer = undefined;
      }
    }
  }

  #ask(): void {
    if (this.#watchers.size === 0 || this.#stop.signal.aborted) return;
    this.#masters.keepAwake();
    this.#isRefreshDue = true;
    if (this.#isAsking) return;
    this.#isAsking = true;
    void this.#askWhileDue().finally(() => (this.#isAsking = false));
  }

  async #askWhileDue(): Promise<void> {
    while (this.#isRefreshDue && !this.#stop.signal.aborted) {
      this.#isRefreshDue = false;
      try {
        const options = { signal: this.#stop.signal, timeoutMs };
        const status = await this.#masters.queries.getClusterStatus(create(GetClusterStatusRequestSchema), options);
        this.#failureCount = 0;
        for (const watcher of this.#watchers) watcher.push(status);
      } catch (thrown) {
        this.#failureCount++;
        if (this.#failureCount >= failuresMax) for (const watcher of this.#watchers) watcher.fail(thrown);
      }
    }
  }
}
