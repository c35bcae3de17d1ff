import {
  concatBytes,
  formatSegments,
  isStoredRange,
  planParts,
  segmentsOfPart,
  uploadPartsMax,
  wholeChunksOf,
  type ByteRange,
  type Segment,
} from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { RangeVerifier } from "@holdfast/runtime/hashes";
import { findMatches, type Comparison, type FoundMatches } from "./find-matches.ts";

/** What a local file has in common with the stored version that it replaces. */
export interface UploadDelta extends FoundMatches {
  readonly base: Comparison["remote"];
  readonly sizeBytes: number;
}

/** Compares a local file with the file that it replaces. See `findMatches`. */
export async function findDelta(
  comparison: Pick<Comparison, "session" | "signal" | "local">,
  existing: Entry,
): Promise<UploadDelta | undefined> {
  const base = { ...existing, sizeBytes: Number(existing.sizeBytes) };
  const found = await findMatches({ ...comparison, remote: base, base: "remote" });
  return found && { ...found, base, sizeBytes: comparison.local.sizeBytes };
}

/** Returns the lengths of the parts, or undefined if the delta needs more parts than an upload can have. */
export function partLengthsOf(
  { sizeBytes, matches, chunks }: UploadDelta,
  partSizeBytes: number,
): number[] | undefined {
  const parts = planParts({ sizeBytes, matches, baseChunks: chunks }, partSizeBytes);
  return parts.length > uploadPartsMax ? undefined : parts.map(({ lengthBytes }) => lengthBytes);
}

/** Returns the query and the body that describe a part, or undefined if its bytes should be sent as they are. */
export function encodePart(
  delta: UploadDelta,
  { offsetBytes, bytes }: Pick<ByteRange, "offsetBytes"> & { readonly bytes: Uint8Array },
): { readonly query: string; readonly body: Uint8Array } | undefined {
  const segments = segmentsOfPart(delta.matches, { offsetBytes, lengthBytes: bytes.length });
  if (!segments.some(isStoredRange) || differsFromSharedChunks(delta, segments, bytes)) return undefined;
  let endBytes = 0;
  const added = segments.flatMap((segment) => {
    endBytes += segment.lengthBytes;
    return isStoredRange(segment) ? [] : [bytes.subarray(endBytes - segment.lengthBytes, endBytes)];
  });
  const { entryId, versionId } = delta.base;
  return {
    query: `base=${entryId}&version=${versionId}&segments=${formatSegments(segments)}`,
    body: concatBytes(added),
  };
}

/** The server shares whole chunks without reading them, so the client must verify such a part itself. */
function differsFromSharedChunks({ chunks }: UploadDelta, segments: readonly Segment[], bytes: Uint8Array): boolean {
  const [only] = segments.length === 1 ? segments.filter(isStoredRange) : [];
  const shared = only && wholeChunksOf(chunks, only);
  if (shared === undefined) return false;
  const verifier = new RangeVerifier(shared.chunks);
  verifier.update(bytes);
  return !verifier.isMatch;
}
