import { HoldfastError } from "@holdfast/base";
import type { SimProcess } from "@holdfast/runtime/sim";
import { bulkMessageOf } from "../binding/bulk-field.ts";
import {
  callerGaveUp,
  callerGone,
  callOver,
  deadlinePassed,
  sizeOf,
  type ClientCall,
  type Codec,
  type EncodedMessage,
  type OpenCall,
  type ServerCall,
} from "../binding/call.ts";
import { decodeMessage, encodeMessage } from "../binding/message-codec.ts";
import { fromWireError, noAnswerInTime, toWireError } from "../errors/wire-error.ts";
import { brokenConnection, createLane, type SimLane, type SimLinks } from "./sim-links.ts";
import { SimPipe, type PipeItem } from "./sim-pipe.ts";

export type SimClientCall = ClientCall<EncodedMessage, EncodedMessage>;

/**
 * The codec for the simulated network. Messages are encoded as they are for gRPC, but file data is shared with the
 * sender without copying, as in direct calls. Any code that reuses a data buffer too early therefore fails in every
 * simulation.
 */
export const simCodec: Codec<EncodedMessage, EncodedMessage> = {
  encode: encodeMessage,
  decode: (schema, [head = new Uint8Array(0), data]) =>
    data === undefined ? decodeMessage(schema, head) : bulkMessageOf(schema, data),
};

export interface SimCallDeps {
  readonly links: SimLinks;
  readonly client: SimProcess;
  readonly targetMachine: string;
  readonly open: OpenCall;
  readonly openedAtMs: number;
  readonly onOver: (call: SimCall) => void;
}

/** One call between two simulated processes. It also handles the death of either process. */
export class SimCall {
  readonly client: SimProcess;
  readonly targetMachine: string;
  readonly openedAtMs: number;
  readonly clientEnd: SimClientCall;
  server: SimProcess | undefined;
  readonly #open: OpenCall;
  readonly #links: SimLinks;
  readonly #upLane: SimLane;
  readonly #downLane: SimLane;
  readonly #upPipe = new SimPipe();
  readonly #downPipe = new SimPipe();
  readonly #onOver: (call: SimCall) => void;
  /** The controller of the handler's signal. It is created on demand, because most handlers never use the signal. */
  #serverAbort: AbortController | undefined;
  #isServerAborted = false;
  #isClientOver = false;
  #isServerOver = false;
  #release: (() => void)[] = [];

  constructor(deps: SimCallDeps) {
    const { client, targetMachine, open } = deps;
    this.client = client;
    this.targetMachine = targetMachine;
    this.openedAtMs = deps.openedAtMs;
    this.#open = open;
    this.#links = deps.links;
    this.#onOver = deps.onOver;
    this.#upLane = createLane(client.machine.name, targetMachine, open.path);
    this.#downLane = createLane(targetMachine, client.machine.name, open.path);
    this.clientEnd = this.#createClientEnd();
    this.#watchCaller();
  }

  /** Whether the client still waits for an answer. */
  get isWanted(): boolean {
    return !this.#isClientOver;
  }

  /**
   * Delivers an event to the server's machine, in order with the call's messages. If the server's process is paused,
   * the event is held until the process resumes.
   */
  sendUp(sizeBytes: number, arrive: () => void): void {
    this.#links.send(this.#upLane, sizeBytes, () => {
      if (this.server === undefined) arrive();
      else this.server.enter(arrive);
    });
  }

  /** Starts the server's side of the call. */
  accept(server: SimProcess): ServerCall<EncodedMessage, EncodedMessage> {
    this.server = server;
    const { timeoutMs } = this.#open;
    if (timeoutMs !== undefined) {
      const timer = server.timers.after(timeoutMs, () => this.#endServer(deadlinePassed()));
      this.#release.push(() => timer.cancel());
    }
    const serverSignal = (): AbortSignal => this.#serverSignal();
    return {
      get signal() {
        return serverSignal();
      },
      requestId: this.#open.requestId,
      peer: `${this.client.machine.name}:0`,
      receive: async () => {
        const item = await this.#upPipe.next();
        if (!server.isAlive) return neverSettled();
        if (item.kind === "gone") throw callerGone();
        if (item.kind === "error") throw item.error;
        return item.kind === "message" ? item.message : undefined;
      },
      send: async (message) => {
        if (this.#isServerOver) throw callerGone();
        await this.#sendDown(message);
        if (!server.isAlive) return neverSettled();
        if (this.#isServerOver) throw callerGone();
      },
      end: (error) => this.#end(error),
    };
  }

  /** Ends the call because nobody listens at the address. */
  refuse(error: HoldfastError): void {
    this.#end(error);
  }

  /** Ends the call with `error` because the server stops, and aborts the handler. */
  endByServer(error: HoldfastError): void {
    this.#endServer(error);
  }

  /** Simulates the loss of the connection. Each side notices the loss unless its process is dead. */
  breakOff(): void {
    this.client.enter(() => this.#endClient(brokenConnection(this.targetMachine)));
    if (this.server === undefined) this.#endServer(callerGone());
    else this.server.enter(() => this.#endServer(callerGone()));
  }

  /** Ends the call because the server's process has died. */
  loseServer(): void {
    this.#isServerOver = true;
    this.client.enter(() => this.#endClient(brokenConnection(this.targetMachine)));
    this.#settleOver();
  }

  /** Ends the call because the client's process has died. */
  loseClient(): void {
    this.#isClientOver = true;
    if (this.server === undefined) this.#endServer(callerGone());
    else this.server.enter(() => this.#endServer(callerGone()));
    this.#settleOver();
  }

  #createClientEnd(): SimClientCall {
    return {
      send: async (message) => {
        if (this.#isClientOver) throw callOver();
        await this.#sendUp(message);
        if (!this.client.isAlive) return neverSettled();
        if (this.#isClientOver) throw callOver();
      },
      finish: () => {
        if (!this.#isClientOver) this.sendUp(0, () => this.#upPipe.deliver({ kind: "end" }));
      },
      receive: async () => {
        const item = await this.#downPipe.next();
        if (!this.client.isAlive) return neverSettled();
        if (item.kind === "message") return item.message;
        this.#isClientOver = true;
        this.#upPipe.releaseSenders();
        this.#settleOver();
        if (item.kind === "gone") throw callerGone();
        if (item.kind === "error") throw item.error;
        return undefined;
      },
      cancel: (error) => {
        if (this.#isClientOver) return;
        this.#endClient(error);
        this.sendUp(0, () => this.#endServer(callerGone()));
      },
    };
  }

  #watchCaller(): void {
    const { signal, timeoutMs } = this.#open;
    if (timeoutMs !== undefined) {
      const timer = this.client.timers.after(timeoutMs, () => this.clientEnd.cancel(noAnswerInTime()));
      this.#release.push(() => timer.cancel());
    }
    if (signal === undefined) return;
    const onAbort = (): void => this.clientEnd.cancel(callerGaveUp(signal));
    if (signal.aborted) onAbort();
    else signal.addEventListener("abort", onAbort, { once: true });
    this.#release.push(() => signal.removeEventListener("abort", onAbort));
  }

  async #sendUp(message: EncodedMessage): Promise<void> {
    this.sendUp(sizeOf(message), () => this.#upPipe.deliver({ kind: "message", message }));
    await this.#upPipe.reserve(sizeOf(message));
  }

  async #sendDown(message: EncodedMessage): Promise<void> {
    this.#sendToClient(sizeOf(message), { kind: "message", message });
    await this.#downPipe.reserve(sizeOf(message));
  }

  #sendToClient(sizeBytes: number, item: PipeItem): void {
    this.#links.send(this.#downLane, sizeBytes, () => this.client.enter(() => this.#downPipe.deliver(item)));
  }

  #end(error: HoldfastError | undefined): void {
    if (this.#isServerOver) return;
    this.#isServerOver = true;
    const last =
      error === undefined
        ? ({ kind: "end" } as const)
        : ({ kind: "error", error: throughTheWire(error, this.#open.requestId) } as const);
    this.#sendToClient(0, last);
    this.#upPipe.close({ kind: "gone" });
    this.#downPipe.releaseSenders();
    this.#settleOver();
  }

  #endClient(error: HoldfastError): void {
    if (this.#isClientOver) return;
    this.#isClientOver = true;
    this.#downPipe.close({ kind: "error", error });
    this.#upPipe.releaseSenders();
    this.#settleOver();
  }

  /** Aborts the handler and reports the error to the client. */
  #endServer(error: HoldfastError): void {
    if (this.#isServerOver && this.#isServerAborted) return;
    this.#end(error);
    if (this.server?.isAlive !== true) return;
    this.#isServerAborted = true;
    this.#serverAbort?.abort(notWanted);
  }

  #serverSignal(): AbortSignal {
    if (this.#serverAbort === undefined) {
      this.#serverAbort = new AbortController();
      if (this.#isServerAborted) this.#serverAbort.abort(notWanted);
    }
    return this.#serverAbort.signal;
  }

  #settleOver(): void {
    if (!this.#isClientOver || !(this.#isServerOver || this.server === undefined)) return;
    for (const release of this.#release.splice(0)) release();
    this.#onOver(this);
  }
}

/** Encodes and decodes the error, so that the client receives only the information that a real network would carry. */
function throughTheWire(error: HoldfastError, requestId: string): HoldfastError {
  const { status, message, detail } = toWireError(error, requestId);
  return fromWireError(status, message, detail);
}

/** All calls share this abort reason, because creating one per call would cost more than ending the call. */
const notWanted = new HoldfastError("cancelled", "The response is no longer needed.");

/** Returns a promise that never settles, so that the code of a dead process does not continue. */
function neverSettled(): Promise<never> {
  return new Promise<never>(() => undefined);
}
