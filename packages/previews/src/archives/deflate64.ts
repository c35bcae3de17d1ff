/**
 * Decompresses Deflate64, which Windows Explorer uses for zips of more than 2 GB and which Node's zlib cannot read. The
 * decoder is the WebAssembly module of zip.js. We call it directly, because its streams do not bound their output.
 */
import { DecodeFailure } from "../decoders/source-file.ts";
import { readDeflate64Module } from "../node/deflate64-module.ts";
import { asDamage, decompressedPieceBytes } from "./archive.ts";

/** The module's exports. Streams and buffers are addresses in `memory`. */
interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  malloc(lengthBytes: number): number;
  inflate9_new(): number;
  inflate9_init_raw(stream: number): number;
  /** Takes the stream, the input and its length, the output and its length, and zlib's flush mode. */
  inflate9_process(...values: readonly number[]): number;
  inflate9_last_consumed(stream: number): number;
  inflate9_end(stream: number): number;
}

/** The types of Node.js do not describe this global. */
declare const WebAssembly: { instantiate(code: Uint8Array): Promise<{ instance: { exports: Exports } }> };

interface Decoder {
  readonly exports: Exports;
  readonly inputAt: number;
  readonly outputAt: number;
}

const inputBytesMax = 32 * 1024;
/** zlib's status codes. `needsInput` is its Z_BUF_ERROR. */
const statuses = { ok: 0, ended: 1, needsInput: -5 };

/** A decoder that is kept for the next file, because a new one costs more than a small file does. */
let idleDecoder: Decoder | undefined;

/** Yields the decompressed data in pieces of a limited size. Throws `DecodeFailure` if it is damaged or incomplete. */
export async function* inflate64(packed: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reused = idleDecoder;
  idleDecoder = undefined;
  const decoder = reused ?? (await createDecoder());
  const { exports, inputAt, outputAt } = decoder;
  const stream = exports.inflate9_new();
  exports.inflate9_init_raw(stream);
  for await (const piece of packed)
    for (let at = 0; ;) {
      const input = piece.subarray(at, at + inputBytesMax);
      new Uint8Array(exports.memory.buffer).set(input, inputAt);
      const result = orDamage(() =>
        exports.inflate9_process(stream, inputAt, input.length, outputAt, decompressedPieceBytes, 0),
      );
      // The highest byte is the status, and the others are the length of the output.
      const [lengthBytes, consumedBytes] = [result & 0xff_ffff, exports.inflate9_last_consumed(stream)];
      const status = result >> 24;
      at += consumedBytes;
      const isStuck = lengthBytes === 0 && consumedBytes === 0 && status !== statuses.ended;
      if (isStuck && input.length === 0) break;
      if (isStuck || !Object.values(statuses).includes(status)) throw damaged();
      if (lengthBytes > 0) yield new Uint8Array(exports.memory.buffer, outputAt, lengthBytes).slice();
      if (status !== statuses.ended) continue;
      // Only a decoder that has ended normally is used again.
      exports.inflate9_end(stream);
      idleDecoder = decoder;
      return;
    }
  throw damaged();
}

async function createDecoder(): Promise<Decoder> {
  const { exports } = (await WebAssembly.instantiate(await readDeflate64Module())).instance;
  return { exports, inputAt: exports.malloc(inputBytesMax), outputAt: exports.malloc(decompressedPieceBytes) };
}

/** Treats a trap of the module as damage. */
function orDamage(call: () => number): number {
  try {
    return call();
  } catch (thrown) {
    throw asDamage(thrown);
  }
}

function damaged(): DecodeFailure {
  return new DecodeFailure("damaged", "the Deflate64 data is invalid or incomplete");
}
