import type { Message } from "../core/messages.ts";
import type { Output } from "../core/output.ts";

/** Sends the core's messages. A message that depends on a write is held back until that write is durable. */
export class Outbox {
  readonly #send: (message: Message) => void;
  /** The messages that wait for a write, in ascending order of their tokens. */
  readonly #held: Output["sendAfter"][number][] = [];
  #durableToken = 0;

  constructor(send: (message: Message) => void) {
    this.#send = send;
  }

  /** Sends the messages from one turn of the Raft loop, or holds them back until their write is durable. */
  add({ send, sendAfter }: Pick<Output, "send" | "sendAfter">): void {
    for (const message of send) this.#send(message);
    for (const held of sendAfter) this.#held.push(held);
    this.persisted(this.#durableToken);
  }

  /**
   * Records that all writes up to `durableToken` are durable, and sends the messages that were waiting for those
   * writes.
   */
  persisted(durableToken: number): void {
    this.#durableToken = durableToken;
    if (this.#held.length === 0) return;
    const firstHeld = this.#held.findIndex(({ token }) => token > durableToken);
    const durable = this.#held.splice(0, firstHeld === -1 ? this.#held.length : firstHeld);
    for (const { message } of durable) this.#send(message);
  }
}
