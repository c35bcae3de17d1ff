/**
 * Threads that read and checksum the data of large transfers, so that the event loop stays free (ADR 71). They are shared by
 * the whole process, work directly on the caller's memory, and never wait for a disk. If no thread is available or a thread
 * fails, the functions return undefined and the caller does the work itself.
 */
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { must, sumOf } from "@holdfast/base";
import { systemCalls } from "./system-calls.ts";

const threadsMax = 4;
/** An idle thread is stopped after this time, to free its memory. */
const idleMsMax = 10_000;
/** Handing a smaller job to a thread costs more time than it saves. */
const jobBytesMin = 512 * 1024;
/**
 * A thread that already has more jobs than this accepts no hashing job. Hashing is slow, so downloads would otherwise
 * have to wait behind uploads.
 */
const jobsBeforeHashMax = 1;

const threads = new Set<TransferThread>();
/**
 * The current limit on threads. It is zero on a machine with a single core, where threads would only add overhead. It
 * also drops to zero once a thread has failed.
 */
let threadLimit = availableParallelism() === 1 ? 0 : Math.min(threadsMax, availableParallelism());

/**
 * Fills `targets` from the start of a file and returns their CRC-32. Returns undefined if no thread is available or the
 * bytes are not in the page cache. Keep the file open until the promise settles. Never rejects.
 */
export async function readInThread(descriptor: number, targets: readonly Uint8Array[]): Promise<number | undefined> {
  return threadFor(lengthOf(targets))?.run("readAll", { descriptor, regions: regionsOf(targets) }, targets);
}

/**
 * Returns the SHA-256 of the pieces, or undefined if no thread is available. Do not modify the pieces until the promise
 * settles.
 */
export async function sha256InThread(pieces: readonly Uint8Array[]): Promise<Uint8Array | undefined> {
  const thread = threadFor(lengthOf(pieces));
  if (thread === undefined || thread.jobCount > jobsBeforeHashMax) return undefined;
  return thread.run("sha256", { regions: regionsOf(pieces) }, pieces);
}

function lengthOf(pieces: readonly Uint8Array[]): number {
  return sumOf(pieces, ({ length }) => length);
}

function regionsOf(pieces: readonly Uint8Array[]) {
  const system = must(systemCalls(), "threads run only where the system calls are");
  return pieces.map((piece) => ({ address: system.addressOf(piece), lengthBytes: piece.length }));
}

/** Returns the ready thread with the fewest jobs, and starts another thread if all are busy. */
function threadFor(lengthBytes: number): TransferThread | undefined {
  if (lengthBytes < jobBytesMin || systemCalls() === undefined) return undefined;
  const byLoad = [...threads].sort((left, right) => left.jobCount - right.jobCount);
  if (byLoad[0]?.jobCount !== 0 && threads.size < threadLimit) {
    try {
      threads.add(new TransferThread());
    } catch (error) {
      disableThreads(error);
    }
  }
  return byLoad.find(({ isReady }) => isReady);
}

function disableThreads(error: unknown): void {
  threadLimit = 0;
  process.emitWarning(
    `A transfer thread failed, so no more are started. Large transfers may be slower: ${String(error)}`,
  );
}

/** The result of each function in transfer-thread.mjs. */
interface JobResults {
  readonly readAll: number | undefined;
  readonly sha256: Uint8Array;
}

interface Job {
  /**
   * The memory that the job works on. The thread receives only raw addresses, so this reference is needed to keep the
   * memory from being garbage collected.
   */
  readonly pieces: readonly Uint8Array[];
  /** Receives the job's result, or undefined if the thread has failed. */
  readonly resolve: (result: unknown) => void;
}

class TransferThread {
  isReady = false;
  readonly #jobs: Job[] = [];
  readonly #worker = new Worker(join(import.meta.dirname, "transfer-thread.mjs"), {
    env: {},
    execArgv: ["--disable-warning=ExperimentalWarning"],
  });
  readonly #idle = setTimeout(() => this.#endIfIdle(), idleMsMax).unref();

  constructor() {
    this.#worker.on("message", (result: unknown) => {
      if (result === "ready") this.isReady = true;
      else this.#jobs.shift()?.resolve(result);
      if (this.#jobs.length > 0) return;
      this.#worker.unref();
      this.#idle.refresh();
    });
    this.#worker.on("error", disableThreads).on("exit", () => {
      threads.delete(this);
      for (const { resolve } of this.#jobs.splice(0)) resolve(undefined);
    });
  }

  get jobCount(): number {
    return this.#jobs.length;
  }

  run<K extends keyof JobResults>(
    kind: K,
    input: object,
    pieces: readonly Uint8Array[],
  ): Promise<JobResults[K] | undefined> {
    this.#worker.ref();
    this.#worker.postMessage({ kind, input });
    return new Promise((resolve) => this.#jobs.push({ pieces, resolve: resolve as Job["resolve"] }));
  }

  #endIfIdle(): void {
    if (this.#jobs.length > 0) return;
    threads.delete(this);
    void this.#worker.terminate();
  }
}
