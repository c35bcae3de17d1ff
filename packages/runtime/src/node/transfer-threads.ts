/**
 * Threads that copy and checksum the bytes of large transfers, which would otherwise fill the event loop (ADR 71). Like
 * Node's thread pool they belong to the process, and work on the caller's memory. They never wait for a disk. Where they
 * can't run, or have not started yet, the functions here do nothing, and callers take the ordinary way.
 */
import { closeSync } from "node:fs";
import type { Socket } from "node:net";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { HoldfastError, ignoreHoldfastError, must } from "@holdfast/base";
import { systemCalls } from "./system-calls.ts";

const threadsMax = 4;
/** Each thread takes about 10 MiB. */
const idleMsMax = 10_000;
/** For less, handing it over costs more than it saves. */
const jobBytesMin = 512 * 1024;
/** How long a thread waits for room in a socket. Other jobs wait meanwhile, so with a backlog it does not. */
const waiting = { msMax: 4, backlogJobCount: 3 };
/** A thread with more jobs takes no hash, which is slow: downloads would wait behind all the chunks of many uploads. */
const jobsBeforeHashMax = 1;

const threads = new Set<TransferThread>();
/** On one core they would only add work. After a failure none is started again. */
let wantedCount = availableParallelism() === 1 ? 0 : Math.min(threadsMax, availableParallelism());

/**
 * Fills `targets` from the start of a file, and returns their CRC-32. Undefined if that was not done, for example because
 * the bytes are not in the page cache. Keep the file open until it settles; it never rejects.
 */
export async function readInThread(descriptor: number, targets: readonly Uint8Array[]): Promise<number | undefined> {
  const reading = threadFor(lengthOf(targets))?.run("readAll", { descriptor, regions: regionsOf(targets) }, targets);
  return reading?.catch(ignoreHoldfastError);
}

/** SHA-256 of the pieces, which must not change until it settles. Undefined if no thread has done it; it never rejects. */
export async function sha256InThread(pieces: readonly Uint8Array[]): Promise<Uint8Array | undefined> {
  const thread = threadFor(lengthOf(pieces));
  if (thread === undefined || thread.jobCount > jobsBeforeHashMax) return undefined;
  return thread.run("sha256", { regions: regionsOf(pieces) }, pieces).catch(ignoreHoldfastError);
}

/**
 * Sends as much of `pieces` as a connection takes within a few milliseconds, and returns how many bytes that were. It is 0
 * with TLS, or if earlier writes are waiting. Write nothing else until it settles. Errors: internal, after which it is unknown
 * what was sent.
 */
export async function sendInThread(socket: Socket, pieces: readonly Uint8Array[]): Promise<number> {
  const sentBytes = await lendSocket(socket, lengthOf(pieces), (thread, descriptor) =>
    thread.run("sendAll", { descriptor, regions: regionsOf(pieces) }, pieces),
  );
  return sentBytes ?? 0;
}

async function lendSocket<T>(
  socket: Socket,
  lengthBytes: number,
  send: (thread: TransferThread, descriptor: number) => Promise<T>,
): Promise<T | undefined> {
  const thread = "encrypted" in socket || socket.writableLength > 0 ? undefined : threadFor(lengthBytes);
  if (thread === undefined) return undefined;
  // Node has no public way to the descriptor.
  const { fd = -1 } = (socket as { readonly _handle?: { readonly fd?: number } | null })._handle ?? {};
  // If the connection is closed meanwhile, its own descriptor may become that of somebody else's.
  const descriptor = systemCalls()?.duplicate(fd);
  if (descriptor === undefined) return undefined;
  // A client that has all bytes may hang up or ask again before the caller knows that they are sent.
  const wasFlowing = socket.readableFlowing === true;
  if (wasFlowing) socket.pause();
  try {
    return await send(thread, descriptor);
  } finally {
    closeSync(descriptor);
    if (wasFlowing) socket.resume();
  }
}

function lengthOf(pieces: readonly Uint8Array[]): number {
  return pieces.reduce((sum, { length }) => sum + length, 0);
}

function regionsOf(pieces: readonly Uint8Array[]) {
  const system = must(systemCalls(), "threads run only where the system calls are");
  return pieces.map((piece) => ({ address: system.addressOf(piece), lengthBytes: piece.length }));
}

/** The ready thread with the fewest jobs. Starts another one if all are busy. */
function threadFor(lengthBytes: number): TransferThread | undefined {
  if (lengthBytes < jobBytesMin || systemCalls() === undefined) return undefined;
  const byLoad = [...threads].sort((left, right) => left.jobCount - right.jobCount);
  if (byLoad[0]?.jobCount !== 0 && threads.size < wantedCount) {
    try {
      threads.add(new TransferThread());
    } catch (error) {
      giveUp(error);
    }
  }
  return byLoad.find(({ isReady }) => isReady);
}

function giveUp(error: unknown): void {
  wantedCount = 0;
  process.emitWarning(`Large transfers go on without further threads: ${String(error)}`);
}

/** By the functions of transfer-thread.mjs. */
interface JobResults {
  readonly readAll: number | undefined;
  readonly sha256: Uint8Array;
  readonly sendAll: number;
}

interface Job {
  /** Keeps the memory alive, of which the thread has only the addresses. */
  readonly pieces: readonly Uint8Array[];
  readonly resolve: (result: never) => void;
  readonly reject: (error: HoldfastError) => void;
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
      else this.#jobs.shift()?.resolve(result as never);
      if (this.#jobs.length > 0) return;
      this.#worker.unref();
      this.#idle.refresh();
    });
    this.#worker.on("error", giveUp).on("exit", () => {
      threads.delete(this);
      for (const { reject } of this.#jobs.splice(0))
        reject(new HoldfastError("internal", "A transfer thread has failed."));
    });
  }

  get jobCount(): number {
    return this.#jobs.length;
  }

  run<K extends keyof JobResults>(kind: K, input: object, pieces: readonly Uint8Array[] = []): Promise<JobResults[K]> {
    const waitMs = this.#jobs.length < waiting.backlogJobCount ? waiting.msMax : 0;
    this.#worker.ref();
    this.#worker.postMessage({ kind, input, waitMs });
    return new Promise((resolve, reject) => this.#jobs.push({ pieces, resolve, reject }));
  }

  #endIfIdle(): void {
    if (this.#jobs.length > 0) return;
    threads.delete(this);
    void this.#worker.terminate();
  }
}
