import { Worker as Thread } from "node:worker_threads";
import { errorMessageOf } from "@holdfast/base";
import type { Logger, Metrics } from "@holdfast/observability";
import { readMemoryLimit, type MemoryLimit } from "@holdfast/runtime/node";
import { activities, memoryBudgetFor, type Activity, type MemoryBudget } from "../core/memory-budget.ts";

/**
 * Why the guard killed a process. "overLimit" means that the process exceeded the limit for one process. "displaced"
 * means that it was within that limit, but the memory was needed elsewhere.
 */
export type MemoryVerdict = "overLimit" | "displaced";

/** A child process that counts towards the budget. */
export interface GuardedProcess {
  setActivity(activity: Activity): void;
  /** Returns why the guard killed the process, or undefined if it did not. */
  verdict(): MemoryVerdict | undefined;
  /** Call this once when the process has ended. */
  release(): void;
}

/** The layout of the memory that is shared with the thread for each process. memory-guard-thread.mjs has a copy. */
const cells = { rank: 0, verdict: 1 } as const;
const verdicts = [undefined, "overLimit", "displaced"] as const;
const releasedRank = -1;

/**
 * Keeps the preview workers and the search index process within one memory budget, by killing a process before the
 * kernel would. This matters because the kernel may kill the whole container, including its master.
 *
 * A separate thread measures the processes, because a decoder can allocate 100 MiB while the gateway's event loop is
 * busy. The thread runs only while there are processes to watch, and only on Linux.
 */
export class MemoryGuard {
  readonly budget: MemoryBudget;
  readonly #limit: MemoryLimit;
  readonly #logger: Logger;
  readonly #metrics: Metrics;
  #thread: Thread | undefined;
  #processCount = 0;

  constructor({ logger, metrics }: { readonly logger: Logger; readonly metrics: Metrics }, limit = readMemoryLimit()) {
    this.budget = memoryBudgetFor(limit.limitBytes);
    this.#limit = limit;
    this.#logger = logger;
    this.#metrics = metrics;
    const help = "Memory that the preview workers and the search index process may use together.";
    metrics.gauge({ name: "holdfast_worker_memory_budget_bytes", help }).set(this.budget.totalBytes);
  }

  /** Starts to watch a process and its descendants. `pid` is undefined if the process could not be started. */
  watch(pid: number | undefined, activity: Activity): GuardedProcess {
    const shared = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));
    const setActivity = (next: Activity): void => void Atomics.store(shared, cells.rank, activities.indexOf(next));
    const verdict = (): MemoryVerdict | undefined => verdicts[Atomics.load(shared, cells.verdict)];
    setActivity(activity);
    this.#processCount++;
    if (pid !== undefined && process.platform === "linux")
      (this.#thread ??= this.#start()).postMessage({ pid, shared });
    const release = (): void => {
      Atomics.store(shared, cells.rank, releasedRank);
      this.#count(verdict());
      if (--this.#processCount > 0) return;
      void this.#thread?.terminate();
      this.#thread = undefined;
    };
    return { setActivity, verdict, release };
  }

  #count(reason: MemoryVerdict | undefined): void {
    if (reason === undefined) return;
    const help = "Child processes that were stopped to stay within the memory budget, by reason.";
    this.#metrics.counter({ name: "holdfast_worker_memory_kills_total", help, labels: { reason } }).add();
  }

  #start(): Thread {
    const thread = new Thread(new URL("./memory-guard-thread.mjs", import.meta.url), {
      name: "memory guard",
      env: {},
      execArgv: [],
      workerData: { ...this.budget, ...this.#limit },
      resourceLimits: { maxYoungGenerationSizeMb: 1 },
    });
    thread.unref();
    return thread.on("error", (error) => {
      this.#logger.error("workers.memory_guard_failed", { reason: errorMessageOf(error) });
      if (this.#thread === thread) this.#thread = undefined;
    });
  }
}
