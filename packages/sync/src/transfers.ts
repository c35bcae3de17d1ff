import { handledElsewhere, HoldfastError } from "@holdfast/base";

/** The slow part of an operation. It must await `beforeCommit` before it changes anything in either folder. */
export interface TransferWork<Result> {
  /** A running transfer is reused only for the same key. */
  readonly key: string;
  run(signal: AbortSignal, beforeCommit: () => Promise<void>): Promise<Result>;
  /** Cleans up after a transfer whose result nobody needs any longer. */
  discard?(result: Result): void;
}

class Transfer {
  readonly work: TransferWork<unknown>;
  readonly stop = new AbortController();
  readonly result: Promise<unknown>;
  isCommitting = false;
  /** It is set while an operation waits for this transfer, and ends that wait. */
  release: (() => void) | undefined;
  /** Continues a transfer that is waiting to commit. */
  resume: (() => void) | undefined;

  constructor(work: TransferWork<unknown>) {
    this.work = work;
    this.result = work.run(this.stop.signal, () => this.#beforeCommit());
  }

  async #beforeCommit(): Promise<void> {
    const { signal } = this.stop;
    while (this.release === undefined && !signal.aborted) await new Promise<void>((resolve) => (this.resume = resolve));
    if (signal.aborted) throw new HoldfastError("cancelled", "Interrupted.");
    this.isCommitting = true;
  }
}

/**
 * Lets uploads and downloads outlast the pass that started them, so that a large file does not delay other changes. A
 * transfer takes effect only while an operation of the current plan waits for it. Between two passes, it merely moves
 * bytes, so the planner does not need to know about it.
 */
export class Transfers {
  readonly #byId = new Map<number, Transfer>();
  readonly #signal: AbortSignal;

  /** The signal cancels all transfers. */
  constructor(signal: AbortSignal) {
    this.#signal = signal;
    signal.addEventListener("abort", () => this.retain(new Set()), { once: true });
  }

  isRunning(id: number): boolean {
    return this.#byId.has(id);
  }

  /** Starts or continues the transfer of a node. Returns undefined if `release` has ended the wait. */
  async run<Result>(id: number, work: TransferWork<Result>): Promise<Result | undefined> {
    if (this.#signal.aborted) throw new HoldfastError("cancelled", "Interrupted.");
    if (this.#byId.get(id)?.work.key !== work.key) this.#cancel(id);
    const transfer = this.#byId.get(id) ?? new Transfer(work);
    this.#byId.set(id, transfer);
    const isReleased = await new Promise<boolean>((resolve) => {
      transfer.release = () => resolve(true);
      transfer.resume?.();
      const onSettled = (): void => resolve(false);
      transfer.result.then(onSettled, onSettled);
    });
    if (isReleased) return undefined;
    this.#byId.delete(id);
    return (await transfer.result) as Result;
  }

  /** Ends the waits for all transfers that have not begun to commit. */
  release(): void {
    for (const transfer of this.#byId.values()) {
      if (transfer.isCommitting) continue;
      transfer.release?.();
      transfer.release = undefined;
    }
  }

  /** Cancels the transfers of all other nodes. */
  retain(ids: ReadonlySet<number>): void {
    for (const id of this.#byId.keys()) if (!ids.has(id)) this.#cancel(id);
  }

  #cancel(id: number): void {
    const transfer = this.#byId.get(id);
    if (transfer === undefined) return;
    this.#byId.delete(id);
    transfer.stop.abort();
    transfer.resume?.();
    transfer.result.then((result) => transfer.work.discard?.(result)).catch(handledElsewhere);
  }
}
