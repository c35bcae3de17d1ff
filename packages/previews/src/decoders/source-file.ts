import type { BytePlan, ByteRange } from "../core/byte-plan.ts";
import type { FailureReason } from "../core/failure.ts";

/** The file to decode. */
export interface SourceFile {
  readonly name: string;
  readonly sizeBytes: number;
  /** The first 64 KiB, or the whole file if it is smaller. */
  readonly head: Uint8Array;
  /** Reads a range. The result is shorter than requested only at the end of the file. */
  read(range: ByteRange): Promise<Uint8Array>;
}

/** Thrown if a file cannot be decoded. */
export class DecodeFailure extends Error {
  override readonly name = "DecodeFailure";
  readonly reason: FailureReason;

  constructor(reason: FailureReason, message: string) {
    super(message);
    this.reason = reason;
  }
}

/** Larger files are refused unless their decoder can read parts of them. */
const wholeBytesMax = 320 * 1024 * 1024;

/** Reads the whole file. Throws `DecodeFailure` if the file is too large. */
export async function readWhole(file: SourceFile): Promise<Uint8Array> {
  if (file.sizeBytes > wholeBytesMax)
    throw new DecodeFailure("tooLarge", "the file is too large to be read into memory");
  if (file.sizeBytes <= file.head.length) return file.head;
  return file.read({ offsetBytes: 0, lengthBytes: file.sizeBytes });
}

/** Presents bytes in memory as a file to decode. */
export function fileInMemory(name: string, bytes: Uint8Array): SourceFile {
  return {
    name,
    sizeBytes: bytes.length,
    head: bytes.subarray(0, 64 * 1024),
    read: async ({ offsetBytes, lengthBytes }) => bytes.subarray(offsetBytes, offsetBytes + lengthBytes),
  };
}

/** Runs a plan and reads the ranges that it asks for. */
export async function runPlan<T>(file: SourceFile, plan: BytePlan<T>): Promise<T> {
  let step = plan.next();
  while (step.done !== true) {
    const { offsetBytes, lengthBytes } = step.value;
    const endBytes = offsetBytes + lengthBytes;
    step = plan.next(
      endBytes <= file.head.length ? file.head.subarray(offsetBytes, endBytes) : await file.read(step.value),
    );
  }
  return step.value;
}
