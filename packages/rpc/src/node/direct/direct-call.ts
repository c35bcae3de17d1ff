import type { HoldfastError } from "@holdfast/base";
import type { Timers } from "@holdfast/runtime";
import {
  callerGaveUp,
  callerGone,
  callOver,
  type ClientCall,
  type OpenCall,
  type ServerCall,
  type UnaryServerCall,
} from "../../binding/call.ts";
import { LazyAbort } from "../../binding/lazy-abort.ts";
import { MessageQueue } from "../../binding/message-queue.ts";
import { watchCaller } from "../../binding/watch-caller.ts";
import { asReceived } from "../../errors/wire-error.ts";
import type { PeerIdentity } from "../../peer-identity.ts";
import type { CopiedMessage } from "./copy-message.ts";
import type { Turn } from "./turn.ts";

/** The state that all direct calls from one network to one listener share. */
export interface DirectLink {
  readonly caller: PeerIdentity | undefined;
  readonly turn: Turn;
  onEnded(call: DirectCall): void;
}

/** The maximum amount of unread data in one direction of a call. */
const windowBytes = 2 * 1024 * 1024;

/**
 * A call within one process. The object serves as the handler's context, and watches the caller's signal and deadline.
 */
export abstract class DirectCall {
  readonly requestId: string;
  readonly peer = "";
  readonly caller: PeerIdentity | undefined;
  readonly isSameProcess = true;
  readonly #open: OpenCall;
  readonly #link: DirectLink;
  readonly #abort = new LazyAbort();
  #unwatch: (() => void) | undefined;
  #isEnded = false;

  constructor(open: OpenCall, link: DirectLink) {
    this.requestId = open.requestId;
    this.caller = link.caller;
    this.#open = open;
    this.#link = link;
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  get traceparent(): string | undefined {
    return this.#open.traceparent;
  }

  get isEnded(): boolean {
    return this.#isEnded;
  }

  /** Starts watching the caller's signal and deadline. */
  watch(timers: Timers): void {
    if (!this.#isEnded) this.#unwatch = watchCaller(this.#open, timers, this);
  }

  /** Cancels the call if the caller's signal has aborted. Returns true in that case. */
  cancelIfGivenUp(): boolean {
    const { signal } = this.#open;
    if (signal?.aborted !== true) return false;
    this.cancel(callerGaveUp(signal));
    return true;
  }

  /** Ends the call for both sides: the caller gets the error, and the handler's signal aborts. */
  cancel(error: HoldfastError): void {
    if (!this.close()) return;
    this.onCancelled(error);
    this.#abort.abort();
  }

  protected abstract onCancelled(error: HoldfastError): void;

  /** Marks the call as ended. Returns false if it had already ended. */
  protected close(): boolean {
    if (this.#isEnded) return false;
    this.#isEnded = true;
    this.#unwatch?.();
    this.#link.onEnded(this);
    return true;
  }
}

/** A call with one request and one answer. */
export class DirectUnaryCall extends DirectCall implements UnaryServerCall<CopiedMessage> {
  readonly #outcome = Promise.withResolvers<CopiedMessage>();

  /** The response, which the caller awaits. */
  get answer(): Promise<CopiedMessage> {
    return this.#outcome.promise;
  }

  respond(message: CopiedMessage): void {
    if (this.cancelIfGivenUp() || !this.close()) throw callerGone();
    this.#outcome.resolve(message);
  }

  end(error: HoldfastError): void {
    if (!this.cancelIfGivenUp() && this.close()) this.#outcome.reject(asReceived(error, this.requestId));
  }

  protected onCancelled(error: HoldfastError): void {
    this.#outcome.reject(error);
  }
}

/** A call with a stream in one direction or both. */
export class DirectStreamCall extends DirectCall implements ServerCall<CopiedMessage, CopiedMessage> {
  readonly #requests: Pipe;
  readonly #answers: Pipe;

  constructor(open: OpenCall, link: DirectLink) {
    super(open, link);
    this.#requests = new Pipe(link.turn);
    this.#answers = new Pipe(link.turn);
  }

  /** Returns the caller's side. */
  clientSide(): ClientCall<CopiedMessage, CopiedMessage> {
    return {
      send: (message) => this.#requests.send(message),
      finish: () => this.#requests.queue.end(),
      receive: () => {
        if (!this.isEnded) this.cancelIfGivenUp();
        return this.#answers.queue.take();
      },
      cancel: (error) => this.cancel(error),
    };
  }

  receive(): Promise<CopiedMessage | undefined> {
    this.cancelIfGivenUp();
    return this.#requests.queue.take();
  }

  send(message: CopiedMessage): Promise<void> {
    this.cancelIfGivenUp();
    return this.#answers.send(message);
  }

  end(error?: HoldfastError): void {
    if (this.cancelIfGivenUp() || !this.close()) return;
    this.#answers.queue.end(error === undefined ? undefined : () => asReceived(error, this.requestId));
    this.#closePipes();
  }

  protected onCancelled(error: HoldfastError): void {
    this.#answers.queue.abandon(() => error);
    this.#closePipes();
  }

  #closePipes(): void {
    this.#requests.queue.abandon(callerGone);
    this.#requests.close();
    this.#answers.close();
  }
}

const accepted = Promise.resolve();

/** One direction of a stream. It applies back-pressure: the sender waits while more than `windowBytes` are unread. */
class Pipe {
  readonly queue = new MessageQueue<CopiedMessage>(({ sizeBytes }) => {
    this.#unreadBytes -= sizeBytes;
    if (this.#unreadBytes <= windowBytes) this.#wakeSender?.();
  });
  readonly #turn: Turn;
  #unreadBytes = 0;
  #wakeSender: (() => void) | undefined;
  #isClosed = false;

  constructor(turn: Turn) {
    this.#turn = turn;
  }

  /** Sends a message, and resolves when the pipe can accept another. Rejects with `cancelled` if the call has ended. */
  send(message: CopiedMessage): Promise<void> {
    if (this.#isClosed) return Promise.reject(callOver());
    this.#unreadBytes += message.sizeBytes;
    this.queue.push(message);
    if (this.#unreadBytes > windowBytes) return this.#waitForWindow();
    return this.#turn.pause() ?? accepted;
  }

  close(): void {
    this.#isClosed = true;
    this.#wakeSender?.();
  }

  async #waitForWindow(): Promise<void> {
    await new Promise<void>((resolve) => (this.#wakeSender = resolve));
    this.#wakeSender = undefined;
    await this.#turn.pause();
    if (this.#isClosed) throw callOver();
  }
}
