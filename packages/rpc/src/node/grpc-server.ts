import type { Server, ServerDuplexStream } from "@grpc/grpc-js";
import { HoldfastError, toHex } from "@holdfast/base";
import type { Timers } from "@holdfast/runtime";
import { callerGone, type EncodedMessage, type ServerCall } from "../binding/call.ts";
import { wireCodec } from "../binding/message-codec.ts";
import type { ServedMethod, ServerPorts } from "../binding/server-binding.ts";
import { errorTrailer, toWireError } from "../errors/wire-error.ts";
import type { Listener } from "../network.ts";
import type { Dispatcher } from "./dispatcher.ts";
import { joined } from "./grpc-client.ts";
import { raiseServerWindows, requestIdHeader, serverOptions } from "./grpc-options.ts";
import { loadGrpc } from "./load-grpc.ts";
import { readMessage, writeMessage } from "./message-stream.ts";

const asIs = (message: Buffer): Buffer => message;
/** How long to wait until the last answers are sent after `close`. */
const lastAnswersMs = 200;

export interface GrpcServerOptions {
  readonly address: string;
  readonly dispatcher: Dispatcher;
  readonly ports: ServerPorts & { readonly timers: Timers };
}

/** Serves with grpc-js. Errors: `precondition` if the address cannot be used. */
export async function listenGrpc(options: GrpcServerOptions): Promise<Listener> {
  const { ports } = options;
  const server = new (loadGrpc().Server)(serverOptions);
  const openCalls = new Set<GrpcServerCall>();
  for (const [path, method] of options.dispatcher.methods)
    server.register(path, handlerOf(method, openCalls, ports), asIs, asIs, "bidi");
  const port = await bind(server, options.address);
  raiseServerWindows(server, ports.logger);
  const host = options.address.slice(0, options.address.lastIndexOf(":"));
  let closing: Promise<void> | undefined;
  return {
    address: `${host}:${port}`,
    close: (graceMs = 0) => {
      closing ??= closeServer(server, openCalls, { graceMs, timers: ports.timers });
      return closing;
    },
  };
}

function bind(server: Server, address: string): Promise<number> {
  return new Promise((resolve, reject) => {
    server.bindAsync(address, loadGrpc().ServerCredentials.createInsecure(), (cause, port) => {
      if (cause === null) resolve(port);
      else reject(new HoldfastError("precondition", `cannot listen on ${address}; choose a free port`, { cause }));
    });
  });
}

function handlerOf(method: ServedMethod, openCalls: Set<GrpcServerCall>, ports: ServerPorts) {
  return (stream: ServerDuplexStream<Buffer, Buffer>): void => {
    const given = stream.metadata.get(requestIdHeader)[0];
    const call = new GrpcServerCall(
      stream,
      typeof given === "string" && given !== "" ? given : toHex(ports.random.bytes(8)),
    );
    openCalls.add(call);
    method.answer(call, wireCodec).then(
      () => openCalls.delete(call),
      (error: unknown) => ports.logger.error("rpc.answer_failed", { message: String(error) }),
    );
  };
}

/** Refuses new calls. Calls in progress get `graceMs`, then they end with `unavailable`. */
async function closeServer(
  server: Server,
  openCalls: ReadonlySet<GrpcServerCall>,
  wait: { readonly graceMs: number; readonly timers: Timers },
): Promise<void> {
  const allEnded = new Promise<void>((resolve) => server.tryShutdown(() => resolve()));
  const endCalls = (): void => {
    for (const call of openCalls) call.endByServer();
  };
  const calls = wait.timers.after(wait.graceMs, endCalls);
  const all = wait.timers.after(wait.graceMs + lastAnswersMs, () => server.forceShutdown());
  await allEnded;
  calls.cancel();
  all.cancel();
}

class GrpcServerCall implements ServerCall {
  readonly requestId: string;
  readonly peer: string;
  readonly #stream: ServerDuplexStream<Buffer, Buffer>;
  readonly #controller = new AbortController();
  #isEnded = false;

  constructor(stream: ServerDuplexStream<Buffer, Buffer>, requestId: string) {
    this.#stream = stream;
    this.requestId = requestId;
    this.peer = stream.getPeer();
    const abort = (): void => {
      if (!this.#isEnded) this.#controller.abort();
    };
    stream.on("cancelled", abort);
    // A broken connection causes an error or a close event; both abort the handler.
    stream.on("error", abort);
    stream.on("close", abort);
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  async receive(): Promise<Uint8Array | undefined> {
    const message = await readMessage(this.#stream);
    if (message === undefined && this.#isOver()) throw callerGone();
    return message;
  }

  async send(message: EncodedMessage): Promise<void> {
    if (this.#isOver()) throw callerGone();
    await writeMessage(this.#stream, joined(message));
    if (this.#isOver()) throw callerGone();
  }

  end(error?: HoldfastError): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    if (this.#stream.cancelled || this.#stream.destroyed) return;
    if (error === undefined) {
      this.#stream.end();
      return;
    }
    const { status, message, detail } = toWireError(error, this.requestId);
    const metadata = new (loadGrpc().Metadata)();
    metadata.set(errorTrailer, Buffer.from(detail));
    this.#stream.emit("error", { code: status, details: message, metadata });
  }

  /** Ends the call because the server stops. The client may retry with another server. */
  endByServer(): void {
    this.end(new HoldfastError("unavailable", "the server is stopping; try another one or try again in a moment"));
    this.#controller.abort();
  }

  #isOver(): boolean {
    return this.#controller.signal.aborted || this.#stream.cancelled;
  }
}
