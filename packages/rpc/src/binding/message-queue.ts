import type { HoldfastError } from "@holdfast/base";

/**
 * Queues the unread messages in one direction of a call, followed by the call's outcome. Only one reader may use the
 * queue at a time.
 */
export class MessageQueue<T> {
  readonly #onTaken: (message: T) => void;
  #messages: T[] = [];
  #reader: PromiseWithResolvers<T | undefined> | undefined;
  #isEnded = false;
  #makeError: (() => HoldfastError) | undefined;

  /** `onTaken` is called for each message that the reader gets. */
  constructor(onTaken: (message: T) => void) {
    this.#onTaken = onTaken;
  }

  /** Adds a message. Does nothing if the queue has ended. */
  push(message: T): void {
    if (this.#isEnded) return;
    const reader = this.#reader;
    if (reader === undefined) return void this.#messages.push(message);
    this.#reader = undefined;
    this.#onTaken(message);
    reader.resolve(message);
  }

  /** Returns the next message. After the last one it returns undefined, or rejects if the queue ended with an error. */
  take(): Promise<T | undefined> {
    const message = this.#messages.shift();
    if (message !== undefined) {
      this.#onTaken(message);
      return Promise.resolve(message);
    }
    if (this.#makeError !== undefined) return Promise.reject(this.#makeError());
    if (this.#isEnded) return Promise.resolve(undefined);
    this.#reader = Promise.withResolvers();
    return this.#reader.promise;
  }

  /**
   * Ends the queue, but leaves queued messages readable. The error is passed as a function, so that its expensive stack
   * trace is captured only if a reader needs it.
   */
  end(makeError?: () => HoldfastError): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#makeError = makeError;
    if (makeError === undefined) this.#reader?.resolve(undefined);
    else this.#reader?.reject(makeError());
    this.#reader = undefined;
  }

  /** Drops the queued messages and ends the queue with an error, even if it had already ended successfully. */
  abandon(makeError: () => HoldfastError): void {
    this.#messages = [];
    this.#isEnded = false;
    this.end(makeError);
  }
}
