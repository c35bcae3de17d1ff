/** The headers that are stored with an object. */
import { encodeFileTime, isStoredS3Header } from "@holdfast/base";
import type { ServerResponse } from "../http/exchange.ts";
import { checksumHeaderOf } from "./checksums.ts";
import { S3Error } from "./errors.ts";
import type { S3Headers } from "./headers.ts";

/** A header or a tag. */
export interface NamedText {
  readonly name: string;
  readonly value: string;
}

/** The header in which rclone and s3fs store a file's modification time, in fractional seconds since 1970. */
export const mtimeHeader = "x-amz-meta-mtime";

/**
 * The maximum total size of an object's stored headers. This is four times Amazon's limit, but still well below the 16
 * KiB of response headers that clients accept.
 */
const keptBytesMax = 8192;

/** Returns the request headers that are stored with the object. Errors: MetadataTooLarge. */
export function keptHeadersOf(headers: S3Headers): NamedText[] {
  const kept: NamedText[] = [];
  let sizeBytes = 0;
  for (const name in headers) {
    if (!isStoredS3Header(name)) continue;
    const sent = headers[name] ?? "";
    const value = name === "content-encoding" ? withoutFraming(sent) : sent;
    if (name.startsWith("x-amz-meta-") || value !== "") kept.push({ name, value });
    sizeBytes += name.length + value.length;
  }
  if (sizeBytes <= keptBytesMax) return kept;
  throw new S3Error(
    "MetadataTooLarge",
    `An object can have at most ${keptBytesMax} bytes of metadata. Nothing was stored.`,
    { Size: sizeBytes, MaxSizeAllowed: keptBytesMax },
  );
}

function withoutFraming(encodings: string): string {
  return encodings
    .split(",")
    .filter((encoding) => encoding.trim() !== "aws-chunked")
    .join(",")
    .trim();
}

/**
 * Returns the modification time in `mtimeHeader` (see `encodeFileTime`), or undefined if there is no valid time.
 */
export function modifiedAtMsOf(headers: S3Headers): bigint | undefined {
  const [, seconds, fraction = ""] = /^(\d{1,11}|-\d{1,10})(?:\.(\d+))?$/.exec(headers[mtimeHeader] ?? "") ?? [];
  return seconds === undefined
    ? undefined
    : BigInt(encodeFileTime(Number(seconds + fraction.padEnd(3, "0").slice(0, 3))));
}

/** Sets the headers of a checksum, if there is one. */
export function setChecksumHeaders(
  response: ServerResponse,
  checksum: Readonly<Record<"algorithm" | "value" | "type", string>> | undefined,
): void {
  if (checksum === undefined || checksum.value === "") return;
  response.setHeader(checksumHeaderOf(checksum.algorithm), checksum.value);
  response.setHeader("x-amz-checksum-type", checksum.type);
}
