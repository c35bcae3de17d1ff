import { sumOf } from "@holdfast/base";
import type { AppendRequest, Message } from "../core/messages.ts";
import { estimateMessageBytes } from "./codec.ts";

/** Limits of the queue for one peer. */
export interface PeerQueueLimits {
  readonly messagesMax: number;
  readonly bytesMax: number;
}

interface QueuedMessage {
  readonly message: Message;
  readonly bytes: number;
}

/** The array is compacted when the number of unused slots at its start exceeds both this number and half its length. */
const unusedSlotsMax = 64;

/**
 * The queue of messages waiting to be sent to one peer. While the peer is connected, the oldest messages are dropped
 * when a limit is reached. While the peer is disconnected, only the newest message of each kind is kept, and appends
 * that carry entries are dropped, because they would be outdated by the time the peer returns.
 */
export class PeerQueue {
  readonly #limits: PeerQueueLimits;
  /** Slots before `#head` are empty, so that the messages that have left the queue can be freed. */
  #messages: (QueuedMessage | undefined)[] = [];
  #head = 0;
  #bytes = 0;
  #isConnected = true;

  constructor(limits: PeerQueueLimits) {
    this.#limits = limits;
  }

  /** Number of waiting messages. */
  get length(): number {
    return this.#messages.length - this.#head;
  }

  /**
   * Adds a message to the queue. Returns the number of messages dropped, which may include the new message. If the last
   * queued message is an append without entries, a new append at the same position replaces it, because the new append
   * contains the same information.
   */
  push(message: Message): number {
    if (!this.#isConnected) return this.#keepNewest(message);
    if (this.length > 0 && supersedes(message, this.#messages.at(-1)?.message))
      this.#bytes -= this.#messages.pop()?.bytes ?? 0;
    const before = this.length;
    const bytes = estimateMessageBytes(message);
    this.#messages.push({ message, bytes });
    this.#bytes += bytes;
    while (this.length > 1 && (this.length > this.#limits.messagesMax || this.#bytes > this.#limits.bytesMax))
      this.#shift();
    return before + 1 - this.length;
  }

  /** Takes the oldest messages: about `bytesMax` in total, but at least one if there is any. */
  take(bytesMax: number): Message[] {
    const taken: Message[] = [];
    let bytes = 0;
    while (this.length > 0) {
      const next = this.#messages[this.#head];
      if (next === undefined || (taken.length > 0 && bytes + next.bytes > bytesMax)) break;
      taken.push(next.message);
      bytes += next.bytes;
      this.#shift();
    }
    return taken;
  }

  /** Drops all waiting messages, because the connection broke. */
  disconnect(): void {
    this.#isConnected = false;
    this.#messages = [];
    this.#head = 0;
    this.#bytes = 0;
  }

  /** Resumes normal queueing, because a connection is being opened. */
  connect(): void {
    this.#isConnected = true;
  }

  /** Replaces the waiting messages of the same kind. Returns how many messages were dropped. */
  #keepNewest(message: Message): number {
    const before = this.length;
    const others = this.#messages.filter((queued) => queued !== undefined && queued.message.kind !== message.kind);
    const isKept = !(message.kind === "appendRequest" && message.entries.length > 0);
    this.#messages = isKept ? [...others, { message, bytes: estimateMessageBytes(message) }] : others;
    this.#head = 0;
    this.#bytes = sumOf(this.#messages, (queued) => queued?.bytes ?? 0);
    return before + 1 - this.length;
  }

  #shift(): void {
    this.#bytes -= this.#messages[this.#head]?.bytes ?? 0;
    this.#messages[this.#head++] = undefined;
    if (this.#head > unusedSlotsMax && this.#head * 2 > this.#messages.length) {
      this.#messages = this.#messages.slice(this.#head);
      this.#head = 0;
    }
  }
}

/** Whether an append contains only the commit index. */
export function isBareAppend(message: Message): message is AppendRequest {
  return message.kind === "appendRequest" && message.entries.length === 0;
}

/** Whether `next` makes the waiting message redundant, because it contains the same information. */
function supersedes(next: Message, waiting: Message | undefined): boolean {
  return (
    waiting !== undefined &&
    isBareAppend(waiting) &&
    next.kind === "appendRequest" &&
    next.term === waiting.term &&
    next.previous.term === waiting.previous.term &&
    next.previous.index === waiting.previous.index &&
    next.commit >= waiting.commit
  );
}
