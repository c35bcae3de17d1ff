/** Reads the parts of a file that a delta needs (docs/reference/deltas.md). */
import { deltaLimits, endOfRange, HoldfastError, isStoredRange, must, type Segment } from "@holdfast/base";
import { hashBlocks, type BlockHash } from "@holdfast/runtime/hashes";
import type { FileSystemDeps } from "../deps.ts";
import type { ByteRange, RequestScope } from "../ports.ts";
import type { OpenFile } from "../read-file.ts";

/** Throws invalidArgument if a range ends after the file. */
export function requireWithinFile({ sizeBytes }: OpenFile, ranges: readonly ByteRange[]): void {
  if (ranges.every((range) => endOfRange(range) <= sizeBytes)) return;
  throw new HoldfastError("invalidArgument", `A range must end within the file, which has ${sizeBytes} bytes.`);
}

/** Implements `FileSystem.listBlocks`. It is recorded as a read, because the hash of a short range reveals its bytes. */
export async function listBlocks(
  { crowdedReads }: FileSystemDeps,
  { file, range }: { readonly file: OpenFile; readonly range: ByteRange },
  scope: RequestScope,
): Promise<BlockHash[]> {
  if (range.lengthBytes > deltaLimits.listedBytesMax)
    throw new HoldfastError(
      "invalidArgument",
      `A request can list the blocks of at most ${deltaLimits.listedBytesMax} bytes.`,
    );
  requireWithinFile(file, [range]);
  // Unlike a download, this work is not slowed down by the client's connection. Clients therefore take turns, and leave
  // the event loop time for other requests.
  const inTurns = async function* (): AsyncGenerator<Uint8Array> {
    for await (const piece of file.read(range, scope)) yield await crowdedReads.run(file.client, async () => piece);
  };
  return hashBlocks(inTurns());
}

/** Yields the segments in order. The new bytes come from `body`, which must have exactly their total length. */
export async function* readSegments(
  base: OpenFile,
  { segments, body }: { readonly segments: readonly Segment[]; readonly body?: AsyncIterable<Uint8Array> },
  scope: RequestScope,
): AsyncGenerator<Uint8Array> {
  const pieces = body?.[Symbol.asyncIterator]();
  let rest: Uint8Array = new Uint8Array();
  const readBody = async function* (lengthBytes: number): AsyncGenerator<Uint8Array> {
    for (let leftBytes = lengthBytes; leftBytes > 0;) {
      if (rest.length === 0)
        rest = must((await pieces?.next())?.value as Uint8Array | undefined, "the body has all new bytes");
      const taken = rest.subarray(0, leftBytes);
      rest = rest.subarray(taken.length);
      leftBytes -= taken.length;
      yield taken;
    }
  };
  try {
    for (const segment of segments)
      yield* isStoredRange(segment) ? base.read(segment, scope) : readBody(segment.lengthBytes);
    // The body's source reports some errors only at its end.
    await pieces?.next();
  } finally {
    await pieces?.return?.();
  }
}
