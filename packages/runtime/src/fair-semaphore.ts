import { FairQueue, type ClientId, type FairQueueLimits } from "@holdfast/base";

export interface FairSemaphoreLimits {
  readonly runningMax: number;
  readonly waiting: FairQueueLimits;
}

/** Limits how many short pieces of work run at the same time. The others wait, and their clients take turns. */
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
      // The slot goes directly to the next one, so that a new call cannot overtake it.
      const next = this.#waiting.shift();
      if (next === undefined) this.#running--;
      else next.resolve();
    }
  }
}
