import type { Readable } from "node:stream";
import type { BusboyInstance } from "@fastify/busboy";
import { HoldfastError, isHoldfastError } from "@holdfast/base";
import { bodyOf, header, type BareExchange } from "./exchange.ts";

/** A `multipart/form-data` body up to and including its field "file". Any later fields are ignored. */
export interface Form {
  /** The fields that precede the file in the form. Their original order and names are preserved. */
  readonly fields: readonly (readonly [name: string, value: string])[];
  /** The file's name without any folders. It can be empty. */
  readonly fileName: string;
  /** The file's content. It ends normally only if the whole form has arrived. Errors: invalidArgument, cancelled. */
  readonly file: AsyncIterable<Uint8Array>;
  /** Stops reading the form. The caller must always call this function when it has finished. */
  readonly close: () => void;
}

const fieldsBytesMax = 64 * 1024;
const partsMax = 256;

/** Reads a form until its file begins. Errors: invalidArgument, tooLarge (the other fields), cancelled. */
export async function openForm(exchange: BareExchange): Promise<Form> {
  const parser = await createParser(header(exchange.request, "content-type") ?? "");
  const opened = Promise.withResolvers<Form>();
  // This resolves with the error that stopped the parser, or with undefined after a complete form.
  const ended = Promise.withResolvers<HoldfastError | undefined>();
  const fields: [string, string][] = [];
  let file: Readable | undefined;
  let isStopped = false;
  // Calling `wake` stops waiting for a pending write to the parser. It is needed because the parser never calls a
  // write's callback after an error.
  let wake = (): void => undefined;
  const stop = (thrown?: unknown): void => {
    const error = isHoldfastError(thrown) ? thrown : malformed(thrown);
    isStopped = true;
    opened.reject(error);
    ended.resolve(error);
    file?.destroy();
    wake();
  };
  async function* read(stream: Readable): AsyncGenerator<Uint8Array> {
    try {
      yield* stream;
    } catch (thrown) {
      stop(thrown);
    }
    const error = await ended.promise;
    if (error !== undefined) throw error;
  }
  parser.on("field", (name, value, _isNameCut, isValueCut) => {
    if (file !== undefined) return;
    if (isValueCut) stop(tooLarge());
    else fields.push([name ?? "", value]);
  });
  parser.on("file", (_name, stream, fileName) => {
    file = stream.on("error", stop);
    opened.resolve({ fields, fileName: fileName ?? "", file: read(stream), close: stop });
  });
  parser.on("error", stop).on("partsLimit", () => stop(tooLarge()));
  parser.on("finish", () => (file === undefined ? stop() : ended.resolve(undefined)));
  exchange.scope.signal.addEventListener("abort", () => stop());
  const write = (piece: Uint8Array) =>
    new Promise<void>((resolve) => {
      wake = resolve;
      parser.write(piece, () => resolve());
    });
  const feed = async (): Promise<void> => {
    let sizeBytes = 0;
    for await (const piece of bodyOf(exchange)) {
      if (!isStopped) await write(piece);
      if (isStopped) return;
      sizeBytes += piece.length;
      if (file === undefined && sizeBytes > fieldsBytesMax) throw tooLarge();
    }
    parser.end();
  };
  feed().catch(stop);
  return opened.promise;
}

async function createParser(contentType: string): Promise<BusboyInstance> {
  if (!/^multipart\/form-data\s*;/i.test(contentType)) throw malformed();
  const { Busboy } = await import("@fastify/busboy");
  try {
    return new Busboy({
      headers: { "content-type": contentType },
      isPartAFile: (name) => name?.toLowerCase() === "file",
      limits: { files: 1, parts: partsMax, fieldSize: fieldsBytesMax, headerSize: 4096 },
    });
  } catch (cause) {
    throw malformed(cause);
  }
}

function malformed(cause?: unknown): HoldfastError {
  const message =
    'The request body must be complete multipart/form-data with a field named "file". Nothing was stored.';
  return new HoldfastError("invalidArgument", message, { cause });
}

function tooLarge(): HoldfastError {
  const message = `A form can have at most ${partsMax} fields, and at most ${fieldsBytesMax} bytes before its file. Nothing was stored.`;
  return new HoldfastError("tooLarge", message);
}
