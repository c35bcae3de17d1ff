/**
 * Threads that copy and checksum the bytes of large downloads, which would otherwise fill the event loop (ADR 71). Like
 * Node's thread pool they belong to the process, and work on the caller's memory. They never wait for a disk. Where they
 * can't run, or have not started yet, the functions here do nothing, and callers take the ordinary way.
 */
import { closeSync } from "node:fs";
import type { Socket } from "node:net";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { HoldfastError } from "@holdfast/base";
import { systemCalls, type SystemCalls } from "./system-calls.ts";

const threadsMax = 4;
/** Each thread takes about 10 MiB. */
const idleMsMax = 10_000;
/** For less, handing it over costs more than it saves. */
const jobBytesMin = 512 * 1024;
/** How long a thread waits for room in a socket. Other jobs wait meanwhile, so with a backlog it does not. */
const waiting = { msMax: 4, backlogJobCount: 3 };

const threads = new Set<TransferThread>();
/** On one core they would only add work. After a failure none is started again. */
let wantedCount = availableParallelism() === 1 ? 0 : Math.min(threadsMax, availableParallelism());

/**
 * Fills `targets` from the start of a file, and returns their CRC-32. Undefined if that was not done, for example because
 * the bytes are not in the page cache. Keep the file open until it settles; it never rejects.
 */
export async function readInThread(descriptor: number, targets: readonly Uint8Array[]): Promise<number | undefined> {
  const checksum = await threadFor(targets)?.run("read", descriptor, targets);
  return checksum === -1 ? undefined : checksum;
}

/**
 * Sends as much of `pieces` as a connection takes within a few milliseconds, and returns how many bytes that were. It is 0
 * with TLS, or if earlier writes are waiting. Write nothing else until it settles. Errors: internal, after which it is unknown
 * what was sent.
 */
export async function sendInThread(socket: Socket, pieces: readonly Uint8Array[]): Promise<number> {
  if ("encrypted" in socket || socket.writableLength > 0) return 0;
  const thread = threadFor(pieces);
  // Node has no public way to the descriptor.
  const { fd = -1 } = (socket as { readonly _handle?: { readonly fd?: number } | null })._handle ?? {};
  // If the connection is closed meanwhile, its own descriptor may become that of somebody else's.
  const descriptor = thread === undefined ? undefined : systemCalls()?.duplicate(fd);
  if (descriptor === undefined) return 0;
  const sentBytes = await thread?.run("send", descriptor, pieces);
  closeSync(descriptor);
  if (sentBytes === undefined) throw new HoldfastError("internal", "A thread failed while it sent a download.");
  return sentBytes;
}

/** The ready thread with the fewest jobs. Starts another one if all are busy. */
function threadFor(pieces: readonly Uint8Array[]): TransferThread | undefined {
  if (pieces.reduce((sum, { length }) => sum + length, 0) < jobBytesMin) return undefined;
  const system = systemCalls();
  if (system === undefined) return undefined;
  const byLoad = [...threads].sort((left, right) => left.jobCount - right.jobCount);
  if (byLoad[0]?.jobCount !== 0 && threads.size < wantedCount) {
    try {
      threads.add(new TransferThread(system));
    } catch (error) {
      giveUp(error);
    }
  }
  return byLoad.find(({ isReady }) => isReady);
}

function giveUp(error: unknown): void {
  wantedCount = 0;
  process.emitWarning(`Large downloads go on without further threads: ${String(error)}`);
}

interface Job {
  /** Keeps the memory alive, of which the thread has only the addresses. */
  readonly pieces: readonly Uint8Array[];
  readonly resolve: (result: number | undefined) => void;
}

class TransferThread {
  isReady = false;
  readonly #system: SystemCalls;
  readonly #jobs: Job[] = [];
  readonly #worker = new Worker(join(import.meta.dirname, "transfer-thread.mjs"), {
    env: {},
    execArgv: ["--disable-warning=ExperimentalWarning"],
  });
  readonly #idle = setTimeout(() => this.#endIfIdle(), idleMsMax).unref();

  constructor(system: SystemCalls) {
    this.#system = system;
    this.#worker.on("message", (result: number | "ready") => {
      if (result === "ready") this.isReady = true;
      else this.#jobs.shift()?.resolve(result);
      if (this.#jobs.length > 0) return;
      this.#worker.unref();
      this.#idle.refresh();
    });
    this.#worker.on("error", giveUp).on("exit", () => {
      threads.delete(this);
      for (const { resolve } of this.#jobs.splice(0)) resolve(undefined);
    });
  }

  get jobCount(): number {
    return this.#jobs.length;
  }

  /** Undefined if the thread has failed. */
  run(kind: "read" | "send", descriptor: number, pieces: readonly Uint8Array[]): Promise<number | undefined> {
    const regions = pieces.map((piece) => ({ address: this.#system.addressOf(piece), lengthBytes: piece.length }));
    const waitMs = this.#jobs.length < waiting.backlogJobCount ? waiting.msMax : 0;
    this.#worker.ref();
    this.#worker.postMessage({ kind, descriptor, regions, waitMs });
    return new Promise((resolve) => this.#jobs.push({ pieces, resolve }));
  }

  #endIfIdle(): void {
    if (this.#jobs.length > 0) return;
    threads.delete(this);
    void this.#worker.terminate();
  }
}
