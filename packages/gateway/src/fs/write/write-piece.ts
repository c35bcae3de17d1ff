import { toHex } from "@holdfast/base";
import type { FileSystemDeps } from "../deps.ts";
import { requireConnected, requireSha256 } from "../incoming-bytes.ts";
import type { RequestScope, WrittenBytes } from "../ports.ts";
import type { Requester } from "../requester.ts";
import { registerChunks, type FileBody } from "./file-commit.ts";
import { writeGuarded } from "./guarded-write.ts";
import { SegmentedSource } from "./segmented-source.ts";
import { UploadMemory } from "./upload-memory.ts";
import { writeSegments, type OnSegment } from "./write-segments.ts";

/** The fields of the command that stores a segment. See `holdfast.master.v1.StoreUploadPiece`. */
interface WrittenSegment {
  readonly writeId: bigint;
  readonly segment: number;
  readonly chunks: WrittenBytes["chunks"][number][];
  readonly lengthBytes: number;
}

/** Sends the command for one segment. `requester` has a new request id. The last segment completes the piece. */
type StoreSegment = (
  requester: Requester,
  segment: WrittenSegment,
  isLast: boolean,
) => ReturnType<Requester["execute"]>;

/** Returns a random id for one attempt to store a piece. The first hex digit is always 1, so the id is never 0. */
export function newWriteId({ random }: FileSystemDeps): bigint {
  return BigInt(`0x1${toHex(random.bytes(6))}`);
}

/**
 * Writes a piece of an upload as segments (ADR 60). The last segment is stored only after `source` has ended and
 * `sha256` has been verified. Errors: those of the source and of `store`, checksumMismatch, noSpace, tooBusy.
 */
export async function writePiece(
  deps: FileSystemDeps,
  requester: Requester,
  { lengthBytes, sha256, ...body }: Pick<FileBody, "source" | "lengthBytes" | "sha256">,
  store: StoreSegment,
): Promise<void> {
  const writeId = newWriteId(deps);
  const isHashed = sha256 !== undefined && (lengthBytes ?? Infinity) > deps.segmentBytes;
  const memory = new UploadMemory(deps, requester, { ...body, lengthBytes });
  const source = new SegmentedSource(memory.source, { segmentBytes: deps.segmentBytes, isHashed });
  const storeWritten = async (segment: number, written: WrittenBytes, isLast: boolean): Promise<void> => {
    const sender = requester.withNewId(deps.random);
    try {
      if (isLast) requireSha256(sha256, source.sha256() ?? written.sha256);
      requireConnected(requester.scope.signal);
      const fields = { writeId, segment, chunks: [...written.chunks], lengthBytes: written.sizeBytes };
      await registerChunks(store(sender, fields, isLast));
    } finally {
      deps.bytes.release(written.chunks);
    }
  };
  let segmentCount = 0;
  const onSegment: OnSegment = async ({ number, written, isOnly }) => {
    segmentCount++;
    await storeWritten(number, written, isOnly);
  };
  const parts = { bytes: deps.bytes, source, memory, onSegment, skipsHash: sha256 === undefined };
  const write = (inner: RequestScope) => writeSegments(parts, inner);
  await writeGuarded({ write, memory }, requester.scope);
  // Segments become durable in any order, so a piece with several segments is completed by an additional, empty
  // segment.
  if (segmentCount > 1) await storeWritten(segmentCount, { chunks: [], sizeBytes: 0, sha256: new Uint8Array(0) }, true);
}
