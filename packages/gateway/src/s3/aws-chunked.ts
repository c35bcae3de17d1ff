import { hash } from "node:crypto";
import { must, toHex } from "@holdfast/base";
import { StreamHash, type StartHash } from "@holdfast/runtime/hashes";
import { S3Error } from "./errors.ts";
import type { SignatureChain } from "./signature.ts";

const lineBytesMax = 256;
const trailerBytesMax = 1024;
const lineFeed = 0x0a;

/**
 * Decodes a body in `aws-chunked` encoding. Data is passed on before its chunk's signature is verified, so that a chunk
 * may have any length. The caller must therefore store nothing until `end` has returned. Source: Amazon S3 API
 * Reference, "Transferring Payload in Multiple Chunks" and "Including Trailing Headers".
 */
export class AwsChunkedDecoder {
  /**
   * Hashes signed chunks, and verifies their signatures when it catches up. The caller must let it catch up between
   * pieces, and close it at the end.
   */
  readonly hash: StreamHash | undefined;
  readonly #chain: SignatureChain | undefined;
  #state: "size" | "data" | "endOfData" | "trailer" = "size";
  /** The part of the current line or trailer that has arrived. */
  #text = "";
  #leftBytes = 0;
  /** The signatures of the chunks whose hashes are not known yet, oldest first. */
  readonly #signatures: string[] = [];

  /** `chain` is undefined if the chunks are not signed. */
  constructor(chain: SignatureChain | undefined, startHash: StartHash) {
    this.#chain = chain;
    const verifyChunk = (sha256: Uint8Array): void =>
      chain?.("chunk", toHex(sha256), must(this.#signatures.shift(), "every chunk has a signature"));
    this.hash = chain && new StreamHash(startHash("sha256"), verifyChunk);
  }

  /** Decodes the next piece of the body, and returns its data as views into `piece`. Errors: IncompleteBody. */
  push(piece: Uint8Array): Uint8Array[] {
    const data: Uint8Array[] = [];
    for (let at = 0; at < piece.length;) {
      if (this.#state === "data") {
        const taken = piece.subarray(at, at + this.#leftBytes);
        data.push(taken);
        this.hash?.add(taken);
        at += taken.length;
        this.#leftBytes -= taken.length;
        if (this.#leftBytes === 0) this.#state = "endOfData";
        continue;
      }
      const isTrailer = this.#state === "trailer";
      const found = isTrailer ? -1 : piece.indexOf(lineFeed, at);
      const end = found < 0 ? piece.length : found + 1;
      if (this.#text.length + end - at > (isTrailer ? trailerBytesMax : lineBytesMax)) throw badFrames();
      this.#text += Buffer.from(piece.buffer, piece.byteOffset + at, end - at).toString("latin1");
      at = end;
      if (found >= 0) this.#takeLine();
    }
    return data;
  }

  /** Returns the trailing headers. Errors: IncompleteBody, MalformedTrailerError, SignatureDoesNotMatch. */
  async end(): Promise<ReadonlyMap<string, string>> {
    await this.hash?.flush();
    if (this.#state !== "trailer") throw badFrames();
    const trailers = new Map<string, string>();
    // Ignore the kind of line ending and any empty lines, because clients differ in both.
    for (const line of this.#text.match(/[^\r\n]+/g) ?? []) {
      const colon = line.indexOf(":");
      if (colon < 1) throw new S3Error("MalformedTrailerError", "The trailer must be name:value. Nothing was stored.");
      trailers.set(line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim());
    }
    const signature = trailers.get("x-amz-trailer-signature") ?? "";
    trailers.delete("x-amz-trailer-signature");
    if (trailers.size > 0) {
      const signed = [...trailers].map(([name, value]) => `${name}:${value}\n`).join("");
      this.#chain?.("trailer", hash("sha256", signed), signature);
    }
    return trailers;
  }

  #takeLine(): void {
    const line = this.#text;
    this.#text = "";
    if (this.#state === "endOfData") {
      if (line !== "\r\n") throw badFrames();
      this.hash?.add("finish");
      this.#state = "size";
      return;
    }
    const [, size, signature = ""] = /^([\da-f]{1,12})(?:;chunk-signature=(\w+))?\r\n$/i.exec(line) ?? [];
    if (size === undefined) throw badFrames();
    this.#leftBytes = Number.parseInt(size, 16);
    if (this.hash !== undefined) this.#signatures.push(signature);
    this.#state = this.#leftBytes === 0 ? "trailer" : "data";
    if (this.#leftBytes === 0) this.hash?.add("finish");
  }
}

function badFrames(): S3Error {
  return new S3Error("IncompleteBody", "The aws-chunked body is incomplete or malformed. Nothing was stored.");
}
