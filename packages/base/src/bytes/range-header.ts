import type { ByteRange } from "./byte-range.ts";

/** The part of a file that a `Range` header requests. */
export type RequestedRange =
  | { readonly kind: "whole" }
  | { readonly kind: "part"; readonly range: ByteRange }
  | { readonly kind: "unsatisfiable" };

const whole: RequestedRange = { kind: "whole" };
const unsatisfiable: RequestedRange = { kind: "unsatisfiable" };

/**
 * Parses a `Range` header. As the standard allows, malformed headers, other units and multiple ranges are ignored, and
 * the whole file is sent instead. Source: RFC 9110 sections 14.1.2, 14.2.
 */
export function parseRange(header: string | undefined, sizeBytes: number): RequestedRange {
  const match = /^bytes=\s*([0-9]*)-([0-9]*)\s*$/i.exec(header ?? "");
  if (match === null) return whole;
  const [, first = "", last = ""] = match;
  if (first === "") return last === "" ? whole : suffix(Number(last), sizeBytes);
  const firstByte = Number(first);
  const lastByte = last === "" ? Infinity : Number(last);
  if (lastByte < firstByte) return whole;
  if (firstByte >= sizeBytes) return unsatisfiable;
  const endBytes = Math.min(lastByte + 1, sizeBytes);
  return { kind: "part", range: { offsetBytes: firstByte, lengthBytes: endBytes - firstByte } };
}

function suffix(lengthBytes: number, sizeBytes: number): RequestedRange {
  if (lengthBytes === 0 || sizeBytes === 0) return unsatisfiable;
  const length = Math.min(lengthBytes, sizeBytes);
  return { kind: "part", range: { offsetBytes: sizeBytes - length, lengthBytes: length } };
}
