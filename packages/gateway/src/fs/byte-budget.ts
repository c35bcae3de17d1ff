import { assert, HoldfastError } from "@holdfast/base";
import type { Timers } from "@holdfast/runtime";

export interface ByteBudgetLimits {
  readonly heldBytesMax: number;
  readonly waitingMax: number;
  /** Callers that wait longer get `tooBusy`. */
  readonly waitMsMax: number;
}

interface Waiting {
  readonly bytes: number;
  readonly admit: () => void;
}

/**
 * Limits the memory of all uploads or all downloads. Callers are admitted in order. While they wait, their sockets are
 * not read, so the clients have to wait too.
 */
export class ByteBudget {
  readonly #limits: ByteBudgetLimits;
  readonly #timers: Timers;
  readonly #waiting: Waiting[] = [];
  #heldBytes = 0;

  constructor(limits: ByteBudgetLimits, timers: Timers) {
    this.#limits = limits;
    this.#timers = timers;
  }

  get heldBytes(): number {
    return this.#heldBytes;
  }

  /**
   * Waits for memory. Returns an idempotent function that releases it. Requests for more than the limit get the whole
   * budget. Errors: tooBusy (queue full or waited too long), cancelled.
   */
  async acquire(wantedBytes: number, signal: AbortSignal): Promise<() => void> {
    assert(wantedBytes >= 0, "a share of the budget is not negative");
    const bytes = Math.min(wantedBytes, this.#limits.heldBytesMax);
    if (signal.aborted)
      throw new HoldfastError("cancelled", "The request ended before its turn came. Nothing was stored.");
    if (this.#waiting.length > 0 || !this.#fits(bytes)) await this.#turn(bytes, signal);
    else this.#heldBytes += bytes;
    return this.#held(bytes);
  }

  /** As `acquire`, but returns undefined instead of waiting. */
  tryAcquire(wantedBytes: number): (() => void) | undefined {
    const bytes = Math.min(wantedBytes, this.#limits.heldBytesMax);
    if (this.#waiting.length > 0 || !this.#fits(bytes)) return undefined;
    this.#heldBytes += bytes;
    return this.#held(bytes);
  }

  #held(bytes: number): () => void {
    let isHeld = true;
    return () => {
      if (!isHeld) return;
      isHeld = false;
      this.#heldBytes -= bytes;
      this.#admitNext();
    };
  }

  #fits(bytes: number): boolean {
    return this.#heldBytes + bytes <= this.#limits.heldBytesMax;
  }

  async #turn(bytes: number, signal: AbortSignal): Promise<void> {
    if (this.#waiting.length >= this.#limits.waitingMax) {
      throw tooBusy();
    }
    await new Promise<void>((resolve, reject) => {
      const leave = (error: HoldfastError): void => {
        settle();
        const place = this.#waiting.indexOf(waiting);
        if (place >= 0) this.#waiting.splice(place, 1);
        reject(error);
        this.#admitNext();
      };
      const onAbort = (): void =>
        leave(new HoldfastError("cancelled", "The request ended before its turn came. Nothing was stored."));
      const limit = this.#timers.after(this.#limits.waitMsMax, () => leave(tooBusy()));
      const settle = (): void => {
        limit.cancel();
        signal.removeEventListener("abort", onAbort);
      };
      const waiting: Waiting = {
        bytes,
        admit: () => {
          settle();
          resolve();
        },
      };
      signal.addEventListener("abort", onAbort, { once: true });
      this.#waiting.push(waiting);
    });
  }

  #admitNext(): void {
    for (let next = this.#waiting[0]; next !== undefined && this.#fits(next.bytes); next = this.#waiting[0]) {
      this.#waiting.shift();
      this.#heldBytes += next.bytes;
      next.admit();
    }
  }
}

function tooBusy(): HoldfastError {
  return new HoldfastError(
    "tooBusy",
    "This gateway moves as many bytes as it can hold. Nothing was stored. Try again in a moment.",
  );
}
