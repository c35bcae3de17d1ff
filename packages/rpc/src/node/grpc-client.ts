import type { Client, ClientDuplexStream, ServiceError } from "@grpc/grpc-js";
import { HoldfastError } from "@holdfast/base";
import type { Clock } from "@holdfast/runtime";
import type { ClientCall, EncodedMessage, OpenCall } from "../binding/call.ts";
import { wireCodec } from "../binding/message-codec.ts";
import { errorTrailer, fromWireError } from "../errors/wire-error.ts";
import { channelOptions, requestIdHeader } from "./grpc-options.ts";
import { loadGrpc } from "./load-grpc.ts";
import { readMessage, writeMessage } from "./message-stream.ts";

const asIs = (message: Buffer): Buffer => message;

/** A grpc-js connection to one address. All methods use the streaming interface, which is the same on the wire. */
export class GrpcConnection {
  readonly codec = wireCodec;
  readonly #grpc = loadGrpc();
  readonly #client: Client;
  readonly #clock: Clock;
  readonly #calls = new Set<GrpcClientCall>();

  constructor(address: string, clock: Clock) {
    this.#client = new this.#grpc.Client(address, this.#grpc.credentials.createInsecure(), channelOptions);
    this.#clock = clock;
  }

  /** Starts a call. Errors come from its `receive`. */
  open(call: OpenCall): ClientCall {
    const metadata = new this.#grpc.Metadata();
    metadata.set(requestIdHeader, call.requestId);
    const options = call.timeoutMs === undefined ? {} : { deadline: this.#clock.wallMs() + call.timeoutMs };
    const stream = this.#client.makeBidiStreamRequest(call.path, asIs, asIs, metadata, options);
    const opened = new GrpcClientCall(stream, call.signal);
    this.#calls.add(opened);
    stream.on("status", () => this.#calls.delete(opened));
    return opened;
  }

  close(): void {
    for (const call of [...this.#calls]) call.cancel(new HoldfastError("unavailable", "this process is stopping"));
    this.#client.close();
  }
}

class GrpcClientCall implements ClientCall {
  readonly #stream: ClientDuplexStream<Buffer, Buffer>;
  /** Settles when the call has ended; undefined = success. */
  readonly #outcome: Promise<HoldfastError | undefined>;
  #cancelledWith: HoldfastError | undefined;
  #isOver = false;

  constructor(stream: ClientDuplexStream<Buffer, Buffer>, signal: AbortSignal | undefined) {
    this.#stream = stream;
    const onAbort = (): void =>
      this.cancel(new HoldfastError("cancelled", "the caller gave up", { cause: signal?.reason }));
    this.#outcome = new Promise((resolve) => {
      stream.on("error", (error: ServiceError) => resolve(this.#cancelledWith ?? toError(error)));
      stream.on("status", (status) => {
        this.#isOver = true;
        signal?.removeEventListener("abort", onAbort);
        if (status.code === 0) resolve(undefined);
      });
    });
    if (signal?.aborted === true) onAbort();
    else signal?.addEventListener("abort", onAbort, { once: true });
  }

  async send(message: EncodedMessage): Promise<void> {
    if (!this.#isOver) await writeMessage(this.#stream, joined(message));
    if (this.#isOver) throw new HoldfastError("cancelled", "the call is over");
  }

  finish(): void {
    this.#stream.end();
  }

  async receive(): Promise<Uint8Array | undefined> {
    const message = await readMessage(this.#stream);
    if (message !== undefined) return message;
    const error = await this.#outcome;
    if (error !== undefined) throw error;
    return undefined;
  }

  cancel(error: HoldfastError): void {
    this.#cancelledWith ??= error;
    this.#stream.cancel();
  }
}

function toError(error: ServiceError): HoldfastError {
  const detail = error.metadata?.get(errorTrailer)[0];
  return fromWireError(error.code, error.details, Buffer.isBuffer(detail) ? detail : undefined);
}

/** Joins a message's pieces, because grpc-js needs one Buffer. */
export function joined(message: EncodedMessage): Buffer {
  const only = message[0];
  if (message.length === 1 && only !== undefined) return Buffer.from(only.buffer, only.byteOffset, only.byteLength);
  return Buffer.concat(message);
}
