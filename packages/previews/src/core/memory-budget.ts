import { mebibyte } from "@holdfast/base";

/** How the child processes of a gateway share memory. Programs that a worker starts count towards that worker. */
export interface MemoryBudget {
  /** The limit for all workers and the search index process together. */
  readonly totalBytes: number;
  /** The limit for one process. */
  readonly processBytesMax: number;
  /** The maximum number of workers, whether they are busy or idle. */
  readonly workersMax: number;
  /**
   * The memory that must stay free in the container or on the machine. It holds the code of running programs, and
   * covers what processes allocate between two measurements.
   */
  readonly freeBytesMin: number;
}

/** No process may use more than this, however much memory the machine has. */
export const processBytesCeiling = 1024 * mebibyte;
/** This is enough for a worker to decode a photo from a phone. */
const typicalWorkerBytes = 256 * mebibyte;
/** The usual size of the search index process, which must fit beside the largest worker. */
const indexBytes = 32 * mebibyte;
/** A smaller limit would not let a worker start. */
const processBytesFloor = 96 * mebibyte;

/** Divides the memory of a container or machine. The child processes get half, and the server keeps the rest. */
export function memoryBudgetFor(limitBytes: number): MemoryBudget {
  const totalBytes = Math.max(processBytesFloor + indexBytes, Math.floor(limitBytes / 2));
  return {
    totalBytes,
    processBytesMax: Math.min(processBytesCeiling, totalBytes - indexBytes),
    workersMax: Math.max(1, Math.floor(totalBytes / typicalWorkerBytes)),
    freeBytesMin: Math.min(128 * mebibyte, Math.floor(limitBytes / 8)),
  };
}

/** What a child process is doing. When memory runs short, processes are killed in this order. */
export const activities = ["idle", "background", "foreground", "index"] as const;
export type Activity = (typeof activities)[number];

/** Returns the value of Node's `--max-old-space-size`, which leaves room for buffers and native libraries. */
export function heapMebibytesFor({ processBytesMax }: MemoryBudget): number {
  return Math.min(512, Math.floor((processBytesMax * 0.75) / mebibyte));
}

/**
 * Returns why a file that exceeded the limit for one process has no preview. The file is blamed only if more memory
 * would not raise that limit.
 */
export function reasonForExceeding({ processBytesMax }: MemoryBudget): "tooMuchMemory" | "notEnoughMemory" {
  return processBytesMax < processBytesCeiling ? "notEnoughMemory" : "tooMuchMemory";
}
