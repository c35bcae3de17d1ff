import { backOffMs, hourMs, ignoreHoldfastError, minuteMs, secondMs, sumOf } from "@holdfast/base";
import type { SyncStatus } from "@holdfast/sync";
import type { Session } from "../session.ts";
import type { SyncError } from "./status-file.ts";

/** A state is reported once it has lasted this long. An ordinary save is synced sooner, and so is never reported. */
const delayMs = 30 * secondMs;
const timeoutMs = 10 * secondMs;
const retryPauses = { minMs: minuteMs, maxMs: hourMs };

/** A folder's status. An `error` that stops the whole folder counts as one stuck item. */
type NotedStatus = SyncStatus & { readonly error?: SyncError | undefined };

/** Tells the server the state of all synced folders together. A report that fails never affects the sync. */
export class DeviceReporter implements Disposable {
  readonly #devices: Pick<Session["devices"], "reportDevice">;
  readonly #statuses = new Map<string, NotedStatus>();
  /** The report that the server has, as JSON. It is undefined if that is not known. */
  #storedJson: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** Whether the timer is running for a change or a retry, and not for the hourly repetition. */
  #isPending = false;
  #isDisposed = false;
  #failureCount = 0;
  /** An unchanged report is repeated every hour, because the server may have been restored to an earlier state. */
  #repeatAtMs = 0;
  #sending = Promise.resolve();

  constructor(devices: Pick<Session["devices"], "reportDevice">) {
    this.#devices = devices;
  }

  /** Notes a folder's status. Note every folder when it starts, so that the device is not up to date without it. */
  note(folderKey: string, status: NotedStatus): void {
    this.#statuses.set(folderKey, status);
    this.#schedule();
  }

  /** Sends the present state without a delay. It does not reject if the server refuses or cannot be reached. */
  flush(): Promise<void> {
    return (this.#sending = this.#sending.then(() => this.#send()));
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
    clearTimeout(this.#timer);
  }

  #report() {
    const all = [...this.#statuses.values()];
    return {
      isUpToDate: all.every(({ isUpToDate }) => isUpToDate),
      stuckCount: sumOf(all, ({ stuck, error }) => stuck.length + (error === undefined ? 0 : 1)),
      conflictCount: sumOf(all, ({ conflicts }) => conflicts.length),
      heldFileCount: sumOf(all, ({ held }) => sumOf(held, ({ fileCount }) => fileCount)),
    };
  }

  async #send(): Promise<void> {
    if (this.#statuses.size === 0) return;
    const report = this.#report();
    const answer = await this.#devices.reportDevice({ report }, { timeoutMs }).catch(ignoreHoldfastError);
    this.#storedJson = answer && JSON.stringify(report);
    this.#failureCount = answer === undefined ? this.#failureCount + 1 : 0;
    this.#isPending = false;
    this.#repeatAtMs = performance.now() + hourMs;
    this.#schedule();
  }

  #schedule(): void {
    const isStored = JSON.stringify(this.#report()) === this.#storedJson;
    if (this.#isDisposed || (this.#isPending && !isStored)) return;
    this.#isPending = !isStored;
    const pendingMs = this.#failureCount === 0 ? delayMs : backOffMs(retryPauses, this.#failureCount - 1);
    clearTimeout(this.#timer);
    const waitMs = isStored ? Math.max(0, this.#repeatAtMs - performance.now()) : pendingMs;
    this.#timer = setTimeout(() => void this.flush(), waitMs).unref();
  }
}
