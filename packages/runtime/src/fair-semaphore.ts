import { FairQueue, type ClientId, type FairQueueLimits } from "@holdfast/base";

export interface FairSemaphoreLimits {
  readonly runningMax: number;
  readonly waiting: FairQueueLimits;
}

/** Limits how many short tasks run at the same time. The other tasks wait, and are started in turn for each client. */
export class FairSemaphore {
  readonly #runningMax: number;
  readonly #refusal: () => Error;
  readonly #waiting: FairQueue<PromiseWithResolvers<void>>;
  #running = 0;

  /** `refusal` creates the error for work that does not fit into the queue, or is evicted from it by another client. */
  constructor({ runningMax, waiting }: FairSemaphoreLimits, refusal: () => Error) {
    this.#runningMax = runningMax;
    this.#refusal = refusal;
    this.#waiting = new FairQueue(waiting);
  }

  /** Runs `work` when it is the client's turn. Errors: those of `work`, and the refusal. */
  async run<T>(client: ClientId, work: () => Promise<T>): Promise<T> {
    if (this.#running < this.#runningMax) this.#running++;
    else {
      const turn = Promise.withResolvers<void>();
      const evicted = this.#waiting.push(client, turn);
      evicted?.reject(this.#refusal());
      await turn.promise;
    }
    try {
      return await work();
    } finally {
      // Hand the slot directly to the next waiting task, so that a new call cannot overtake that task.
      const next = this.#waiting.shift();
      if (next === undefined) this.#running--;
      else next.resolve();
    }
  }
}
