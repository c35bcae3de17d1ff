import type { MessagePort } from "node:worker_threads";
import { must } from "@holdfast/base";
import { markAligned } from "@holdfast/runtime";
import { BufferGarbage, systemCalls } from "@holdfast/runtime/thread";
import { bulkBytesMin } from "../../binding/bulk-field.ts";
import { sizeOf, type EncodedMessage } from "../../binding/call.ts";
import { MessageQueue } from "../../binding/message-queue.ts";
import type { WireError } from "../../errors/wire-error.ts";
import { assignToThread, type ThreadPorts } from "./connection-threads.ts";
import { costOf, Outbox, unreadBytesMax } from "./link-protocol.ts";
import type { Arrival, Assignment, CallNotice, Notice, Order, SentPiece } from "./link-protocol.ts";

/** `send` waits while more than this many bytes of a call have not been written to the socket. */
const unsentBytesMax = 1536 * 1024;

/** The messages that threads have transferred to the main thread. */
const garbage = new BufferGarbage(32 * 1024 * 1024);

/** The main thread's side of a call. */
export interface LinkedCall {
  hear(notice: CallNotice): void;
  /** Called if the link closes before the call has ended. */
  lose(): void;
}

/** The main thread's end of the link to a connection that runs on a thread. */
export class ThreadLink {
  /** Resolves when the connection is gone. */
  readonly closed: Promise<void>;
  readonly #port: MessagePort;
  readonly #outbox: Outbox<Order>;
  readonly #ports: ThreadPorts;
  readonly #onArrival: ((arrival: Arrival) => void) | undefined;
  readonly #calls = new Map<number, LinkedCall>();
  /**
   * The messages whose memory the thread may be reading. The thread has only their addresses, so these references keep
   * the memory from being garbage collected, even after the call has ended.
   */
  readonly #loans = new Map<number, { readonly message: EncodedMessage; readonly onReleased: () => void }>();
  #loanCount = 0;
  #state: "connecting" | "connected" | "retired" | "closing" = "connecting";

  /** Moves the job's socket to a thread. A server passes `onArrival` to receive its calls. */
  constructor(job: Assignment["job"], ports: ThreadPorts, onArrival?: (arrival: Arrival) => void) {
    this.#port = assignToThread(job, ports);
    this.#outbox = new Outbox(this.#port, ports.timers);
    this.#ports = ports;
    this.#onArrival = onArrival;
    this.#port.on("message", (notices: readonly Notice[]) => {
      for (const notice of notices) this.#hear(notice);
    });
    this.closed = new Promise((resolve) => {
      this.#port.on("close", () => {
        this.#state = "closing";
        for (const call of [...this.#calls.values()]) call.lose();
        this.#loans.clear();
        resolve();
      });
    });
  }

  /** Only a client's link becomes `connected`, and only then may it open calls. */
  get state(): "connecting" | "connected" | "retired" | "closing" {
    return this.#state;
  }

  order(order: Order): void {
    this.#outbox.add(order);
  }

  /** Passes the notices about a call to it, until `end` is called. */
  add(callId: number, call: LinkedCall): void {
    this.#calls.set(callId, call);
  }

  /** Ends a call. A client's call is cancelled unless it is already over, and a server's call sends its outcome. */
  end(callId: number, error?: WireError): void {
    this.#calls.delete(callId);
    this.order({ kind: "end", callId, error });
    if (this.#state === "retired" && this.#calls.size === 0) this.close();
  }

  /** Sends a message without copying its data. `onReleased` is called when the thread has written or dropped it. */
  send(callId: number, message: EncodedMessage, onReleased: () => void): void {
    const loanId = ++this.#loanCount;
    this.#loans.set(loanId, { message, onReleased });
    this.order({ kind: "send", callId, loanId, pieces: message.map(toSentPiece) });
  }

  /** Closes the connection when its calls have ended. */
  retire(): void {
    if (this.#state === "closing") return;
    this.#state = "retired";
    if (this.#calls.size === 0) this.close();
  }

  /** Destroys the connection. Calls in progress fail. */
  close(): void {
    if (this.#state !== "closing") this.order({ kind: "close" });
    this.#state = "closing";
  }

  #hear(notice: Notice): void {
    switch (notice.kind) {
      case "message":
      case "received":
      case "aborted":
        return this.#calls.get(notice.callId)?.hear(notice);
      case "arrival":
        return this.#onArrival?.(notice);
      case "released":
        this.#loans.get(notice.loanId)?.onReleased();
        return void this.#loans.delete(notice.loanId);
      case "connected":
        if (this.#state === "connecting") this.#state = "connected";
        return;
      case "failed":
        return this.#ports.logger.debug("rpc.session_failed", { message: notice.reason });
      case "retired":
        return this.retire();
    }
  }
}

function toSentPiece(piece: Uint8Array): SentPiece {
  // A view would be cloned with the whole buffer behind it.
  if (piece.length < bulkBytesMin) return new Uint8Array(piece);
  const address = must(systemCalls(), "threads run only where the system calls are").addressOf(piece);
  return { address, lengthBytes: piece.length };
}

/** The messages of one call on a link, with back-pressure in both directions. */
export class LinkFlow {
  readonly inbox = new MessageQueue<Uint8Array>((message) => this.#noteTaken(message));
  readonly #link: ThreadLink;
  readonly #callId: number;
  #unsentBytes = 0;
  #takenBytes = 0;
  #wakeSender: (() => void) | undefined;
  #isClosed = false;

  constructor(link: ThreadLink, callId: number) {
    this.#link = link;
    this.#callId = callId;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Sends a message, and resolves when there is room for another or the flow has closed. */
  async send(message: EncodedMessage): Promise<void> {
    if (this.#isClosed) return;
    const costBytes = costOf(sizeOf(message));
    this.#unsentBytes += costBytes;
    this.#link.send(this.#callId, message, () => {
      this.#unsentBytes -= costBytes;
      if (this.#unsentBytes <= unsentBytesMax) this.#wakeSender?.();
    });
    if (this.#unsentBytes > unsentBytesMax) await new Promise<void>((resolve) => (this.#wakeSender = resolve));
  }

  /** Adds a message from the thread to the inbox. */
  take({ bytes, isEndAligned }: Extract<CallNotice, { kind: "message" }>): void {
    if (isEndAligned) markAligned(bytes.subarray(bytes.length));
    garbage.add(bytes.length);
    this.inbox.push(bytes);
  }

  /** Stops sending. Messages in the inbox can still be read. */
  close(): void {
    this.#isClosed = true;
    this.#wakeSender?.();
  }

  #noteTaken(message: Uint8Array): void {
    this.#takenBytes += costOf(message.length);
    if (this.#takenBytes < unreadBytesMax / 2) return;
    this.#link.order({ kind: "taken", callId: this.#callId, bytes: this.#takenBytes });
    this.#takenBytes = 0;
  }
}
