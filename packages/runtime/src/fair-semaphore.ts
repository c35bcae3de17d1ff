import { FairQueue, type ClientId, type FairQueueLimits } from "@holdfast/base";

export interface FairSemaphoreLimits {
  readonly runningMax: number;
  readonly waiting: FairQueueLimits;
}

/** Limits how many short tasks run at the same time. Other tasks wait in a queue, in which clients take turns. */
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

  /**
   * Runs `work` when it is the client's turn. Throws the refusal error if the work is refused, and passes on errors
   * from `work`.
   */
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
