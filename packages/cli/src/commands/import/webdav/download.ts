import { createHash } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { groupDigits, packedFileBytesMax } from "@holdfast/base";
import { FinalError } from "../../../transfer/retry.ts";
import { bareEtag, type Properties } from "./multistatus.ts";
import { fingerprintOf } from "./plan.ts";
import { bodyOf, TemporaryError, waitToRetry, type SourceClient } from "./source-client.ts";
import { statOf } from "./source.ts";

/** The checksums that can be verified, strongest first. */
const algorithms = ["sha256", "sha3-256", "sha1", "md5"];

/** The error for a file that was changed on the source after it had been listed. */
export class SourceChangedError extends FinalError {
  readonly current: Properties;

  constructor(current: Properties) {
    super("precondition", "The file keeps changing on the source.");
    this.current = current;
  }
}

/** A file or an older version to download. */
export interface Download {
  readonly client: SourceClient;
  readonly path: string;
  /** The properties from the listing, which the content must match. */
  readonly listed: Properties;
  /** True for an older version, which cannot change during the download. */
  readonly isImmutable: boolean;
  readonly verifiesChecksums: boolean;
  readonly signal: AbortSignal;
}

/**
 * Yields the content of a file. The generator finishes only after it has verified the size, the checksum and that the
 * file has not changed, so an upload that reads it to the end never stores wrong content.
 *
 * Throws `SourceChangedError`, `checksumMismatch`, or the errors of `SourceClient.send`.
 */
export async function* verifiedContent(download: Download): AsyncGenerator<Uint8Array> {
  const { client, path, listed, signal } = download;
  const checksum = download.verifiesChecksums ? checksumOf(listed) : undefined;
  const digest = checksum && createHash(checksum.algorithm);
  const etags = new Set<string>();
  let sizeBytes = 0;
  for await (const piece of resumedContent(download, etags)) {
    sizeBytes += piece.length;
    if (sizeBytes > listed.sizeBytes) break;
    digest?.update(piece);
    yield piece;
  }
  const isWrongSize = sizeBytes !== listed.sizeBytes;
  const isWrongChecksum = digest?.digest("hex") !== checksum?.hex;
  // A server reads a small file at once, so the ETag of its response is proof enough. A larger file can be changed in
  // place while it is being sent, so the source is asked again.
  const isProven = listed.sizeBytes <= packedFileBytesMax && listed.etag !== "" && [...etags].join() === listed.etag;
  if (!download.isImmutable && (isWrongSize || isWrongChecksum || !isProven)) {
    const current = await statOf(client, path, signal);
    if (fingerprintOf(current) !== fingerprintOf(listed)) throw new SourceChangedError(current);
  }
  if (isWrongSize) {
    const sent = sizeBytes > listed.sizeBytes ? "more" : groupDigits(sizeBytes);
    throw new FinalError(
      "checksumMismatch",
      `The source lists ${groupDigits(listed.sizeBytes)} bytes, but sent ${sent}.`,
    );
  }
  if (isWrongChecksum)
    throw new FinalError(
      "checksumMismatch",
      `The ${checksum?.algorithm.toUpperCase()} checksum differs. If the file is intact, add --ignore-checksums.`,
    );
}

function checksumOf({ checksums }: Properties): { readonly algorithm: string; readonly hex: string } | undefined {
  const words = checksums.toLowerCase().split(/\s+/);
  for (const algorithm of algorithms) {
    const hex = words.find((word) => word.startsWith(`${algorithm}:`))?.slice(algorithm.length + 1);
    if (hex) return { algorithm, hex };
  }
  return undefined;
}

const emptyAnswersMax = 3;

/** Yields a file's bytes, and continues where it stopped if the connection breaks. Adds each response's ETag to `etags`. */
async function* resumedContent(download: Download, etags: Set<string>): AsyncGenerator<Buffer> {
  const { client, path, listed, signal } = download;
  let doneBytes = 0;
  let failureCount = 0;
  let emptyAnswerCount = 0;
  for (;;) {
    let skippedBytes: number | undefined;
    try {
      const headers = doneBytes === 0 ? {} : { Range: `bytes=${doneBytes}-` };
      const response = await client.send({ method: "GET", path, headers, mayLeaveOrigin: true, signal });
      etags.add(bareEtag(String(response.headers["oc-etag"] ?? response.headers.etag ?? "")));
      // A server may ignore the range and start from the beginning.
      skippedBytes = doneBytes - startOf(response, doneBytes);
      for await (const piece of bodyOf(response)) {
        const fresh = piece.subarray(Math.min(skippedBytes, piece.length));
        skippedBytes -= piece.length - fresh.length;
        doneBytes += fresh.length;
        if (fresh.length > 0) failureCount = emptyAnswerCount = 0;
        yield fresh;
      }
      return;
    } catch (thrown) {
      if (doneBytes > 0 && doneBytes === listed.sizeBytes) return;
      // A source that keeps answering, but always stops at the same byte, has less content than it lists.
      if (thrown instanceof TemporaryError && skippedBytes === 0 && ++emptyAnswerCount === emptyAnswersMax) return;
      await waitToRetry(thrown, ++failureCount, signal);
    }
  }
}

function startOf(response: IncomingMessage, wantedBytes: number): number {
  if (response.statusCode !== 206) return 0;
  const startBytes = Number(/^bytes (\d+)-/.exec(response.headers["content-range"] ?? "")?.[1]);
  if (startBytes <= wantedBytes) return startBytes;
  response.destroy();
  throw new FinalError("internal", "The source sent the wrong part of the file.");
}
