/**
 * The threads that run connections for file data (ADR 94). They are shared by the whole process. A thread starts with
 * its first connection, and ends soon after its last one has closed.
 */
import { availableParallelism } from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { MessageChannel, Worker, type MessagePort, type Transferable } from "node:worker_threads";
import { stackOf } from "@holdfast/base";
import type { Logger, Metrics } from "@holdfast/observability";
import type { Clock, Timer, Timers } from "@holdfast/runtime";
import { readMemoryLimit } from "@holdfast/runtime/node";
import { systemCalls } from "@holdfast/runtime/thread";
import type { Assignment } from "./link-protocol.ts";

export interface ThreadPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

const threadsMax = 4;
/** The process runs at most one thread for this much memory, but is always allowed one. */
const memoryPerThreadBytes = 1024 * 1024 * 1024;
/** How long a thread without connections waits for another one. */
const idleMsMax = 5_000;
/** No thread is started for this long after threads have failed twice in a row. */
const pauseAfterFailuresMs = 60_000;

const threads = new Set<ConnectionThread>();
let threadLimit: number | undefined;
let failuresInARow = 0;
let pausedUntilMs = 0;

/**
 * Whether a connection can run on a thread now. It cannot on a machine with a single core, where a thread would only
 * add overhead, on a platform where threads cannot lend memory to each other, or while threads keep failing.
 */
export function canUseThreads({ clock }: ThreadPorts): boolean {
  return limit() > 0 && clock.monotonicMs() >= pausedUntilMs;
}

/**
 * Moves a socket to the thread with the fewest connections, and returns this end of the connection's link. The link
 * closes if the thread fails or cannot be started. Check `canUseThreads` first.
 */
export function assignToThread(job: Assignment["job"], ports: ThreadPorts): MessagePort {
  const { port1, port2 } = new MessageChannel();
  let [thread] = [...threads].sort((left, right) => left.linkCount - right.linkCount);
  try {
    if (thread === undefined || (thread.linkCount > 0 && threads.size < limit())) thread = new ConnectionThread(ports);
    thread.assign({ job, port: port2 }, port1, ports);
    const help = "Connections for file data that were moved to a thread";
    const labels = { side: job.kind === "serve" ? "server" : "client" };
    ports.metrics.counter({ name: "holdfast_rpc_threaded_connections_total", help, labels }).add();
  } catch (error) {
    noteFailure(error, ports);
    if (job.kind === "serve") job.socket.destroy();
    else job.socket.close();
    port1.close();
  }
  return port1;
}

/** Returns the workers of the running threads. Tests use them to make a thread fail. */
export function runningWorkers(): readonly Worker[] {
  return [...threads].map(({ worker }) => worker);
}

function limit(): number {
  // Half of the cores are left for the main thread, hashing and disks.
  return (threadLimit ??=
    systemCalls() === undefined
      ? 0
      : Math.min(
          threadsMax,
          Math.floor(availableParallelism() / 2),
          Math.ceil(readMemoryLimit().limitBytes / memoryPerThreadBytes),
        ));
}

function noteFailure(error: unknown, { clock, logger }: ThreadPorts): void {
  logger.error("rpc.thread_failed", { stack: stackOf(error) });
  if (++failuresInARow > 1) pausedUntilMs = clock.monotonicMs() + pauseAfterFailuresMs;
}

function startWorker(): Worker {
  // If this process runs from bundles, so does the thread (ADR 21). Stripping types would double its memory.
  const loader = pathToFileURL(path.join(import.meta.dirname, "../../../../../tools/bundles.mjs"));
  const usesBundles = process.env["NODE_OPTIONS"]?.includes("tools/bundles.mjs") === true;
  return new Worker(path.join(import.meta.dirname, "main.ts"), {
    name: "connections",
    env: usesBundles ? { NODE_OPTIONS: `--import=${loader.href}` } : {},
    execArgv: ["--disable-warning=ExperimentalWarning"],
  });
}

class ConnectionThread {
  readonly worker = startWorker();
  readonly #links = new Set<MessagePort>();
  /** The ports of the network that last used the thread. The network that started it may have closed. */
  #ports: ThreadPorts;
  #idle: Timer | undefined;

  constructor(ports: ThreadPorts) {
    this.#ports = ports;
    threads.add(this);
    const fail = (error: unknown): void => {
      if (threads.delete(this)) noteFailure(error, this.#ports);
    };
    this.worker.on("error", fail).on("exit", (exitCode) => {
      fail(new Error(`The thread exited with code ${exitCode}.`));
      this.#idle?.cancel();
      for (const link of this.#links) link.close();
    });
  }

  get linkCount(): number {
    return this.#links.size;
  }

  assign(assignment: Assignment, link: MessagePort, ports: ThreadPorts): void {
    // Node 26 can transfer sockets, but its type declarations do not say so yet.
    this.worker.postMessage(assignment, [assignment.port, assignment.job.socket as unknown as Transferable]);
    this.#ports = ports;
    this.#idle?.cancel();
    this.#links.add(link);
    link.on("close", () => {
      this.#links.delete(link);
      if (this.#links.size === 0 && threads.has(this)) this.#idle = ports.timers.after(idleMsMax, () => this.#end());
    });
  }

  #end(): void {
    threads.delete(this);
    failuresInARow = 0;
    void this.worker.terminate();
  }
}
