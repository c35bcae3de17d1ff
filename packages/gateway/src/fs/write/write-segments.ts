import { linkAbort } from "@holdfast/runtime";
import type { ContentHasher, FileBytes, RequestScope, WrittenBytes } from "../ports.ts";
import type { SegmentedSource } from "./segmented-source.ts";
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
    readonly hasher: ContentHasher;
  },
  scope: RequestScope,
): Promise<void> {
  const { bytes, source, memory, onSegment, hasher } = parts;
  const stop = linkAbort(scope.signal);
  const inner: RequestScope = { ...scope, signal: stop.signal };
  let failure: { readonly thrown: unknown } | undefined;
  const run = async (number: number, onRead: () => void): Promise<void> => {
    let isLast = false;
    // Check for the end of the source as soon as this segment has been read. A later check could be wrong, because the
    // next segment may exhaust the source before this one is durable.
    const onSourceRead = (): void => {
      isLast = source.isExhausted;
      onRead();
    };
    try {
      const written = await bytes.write(source.next(), inner, { hasher, onSourceRead, tryReserve: memory.tryReserve });
      await onSegment({ number, isOnly: number === 0 && isLast, written });
    } catch (thrown) {
      failure ??= { thrown };
      stop.abort();
    }
  };
  let draining: Promise<void> = Promise.resolve();
  for (let number = 0; failure === undefined; number++) {
    const read = Promise.withResolvers<void>();
    const running = run(number, read.resolve);
    await Promise.race([read.promise, running]);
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
