import { linkAbort } from "@holdfast/runtime";
import type { FileBytes, RequestScope, WrittenBytes } from "../ports.ts";
import type { Segment, SegmentedSource } from "./segmented-source.ts";
import type { UploadMemory } from "./upload-memory.ts";

/** Called when a segment is durable. Two segments can be in progress, so calls may be out of order. */
export type OnSegment = (segment: {
  readonly number: number;
  readonly isOnly: boolean;
  readonly written: WrittenBytes;
}) => Promise<void>;

/**
 * Writes a stream segment by segment, and stops at the first error. The next segment is read while the last chunks of
 * the previous one are still being written, so at most two segments are in progress.
 */
export async function writeSegments(
  parts: {
    readonly bytes: FileBytes;
    readonly source: SegmentedSource;
    readonly memory: UploadMemory;
    readonly onSegment: OnSegment;
    /** Set this if the SHA-256 of a segment is not needed. */
    readonly skipsHash?: boolean;
  },
  scope: RequestScope,
): Promise<void> {
  const { bytes, source, memory, onSegment, skipsHash = false } = parts;
  const stop = linkAbort(scope.signal);
  const inner: RequestScope = { ...scope, signal: stop.signal };
  let failure: { readonly thrown: unknown } | undefined;
  const run = async (number: number, segment: Segment): Promise<void> => {
    // Check for the end of the source as soon as this segment has been read. A later check could be wrong, because the
    // next segment may exhaust the source before this one is durable.
    const isLast = segment.ended.then(() => source.isExhausted);
    try {
      const options = { isHashedByCaller: skipsHash || source.isHashed, tryReserve: memory.tryReserve };
      const written = await bytes.write(segment.source, inner, options);
      await onSegment({ number, isOnly: number === 0 && (await isLast), written });
    } catch (thrown) {
      failure ??= { thrown };
      stop.abort();
    }
  };
  let draining: Promise<void> = Promise.resolve();
  for (let number = 0; failure === undefined; number++) {
    const segment = source.next();
    const running = run(number, segment);
    await Promise.race([segment.ended, running]);
    await draining;
    draining = running;
    if (source.isExhausted) break;
  }
  await draining;
  stop.release();
  if (failure === undefined) return;
  await source.close();
  throw failure.thrown;
}
