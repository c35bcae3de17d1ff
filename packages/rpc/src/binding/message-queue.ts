import type { HoldfastError } from "@holdfast/base";

/** The messages that one side of a call has not taken yet, and how the other side has ended. One reader at a time. */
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

  /** Ignored after the end. */
  push(message: T): void {
    if (this.#isEnded) return;
    const reader = this.#reader;
    if (reader === undefined) return void this.#messages.push(message);
    this.#reader = undefined;
    this.#onTaken(message);
    reader.resolve(message);
  }

  /** Returns the next message. After the last one it returns undefined, or rejects with the error of the end. */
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

  /** Ends the queue after its messages. The error is made only if it is read, which saves its stack trace. */
  end(makeError?: () => HoldfastError): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#makeError = makeError;
    if (makeError === undefined) this.#reader?.resolve(undefined);
    else this.#reader?.reject(makeError());
    this.#reader = undefined;
  }

  /** Drops the messages and ends the queue with an error, even if it had ended well. */
  abandon(makeError: () => HoldfastError): void {
    this.#messages = [];
    this.#isEnded = false;
    this.end(makeError);
  }
}
