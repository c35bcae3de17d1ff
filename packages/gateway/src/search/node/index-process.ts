import { fork, type ChildProcess } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { HoldfastError } from "@holdfast/base";
import type { Timer, Timers } from "@holdfast/runtime";
import type { IndexChanges, IndexQueries } from "../search-index.ts";

/** A call of a method of `OwnerFile`. */
export interface IndexCall {
  readonly file: string;
  /** The file is to be created. */
  readonly isNew: boolean;
  readonly name: keyof IndexQueries | keyof IndexChanges | "eraseSome";
  readonly request: unknown;
  /** Then the result is the backlog after the call. */
  readonly isChange: boolean;
}

/** `failure`: why the file can't be used. */
export type IndexAnswer = { readonly result: unknown } | { readonly failure: string };

const idleMsMax = 60_000;
/** A process that has work and gives no answer for this long is killed. */
const silenceMsMax = 120_000;

/** Runs `main.ts` while it is needed. */
export class IndexProcess {
  readonly #timers: Timers;
  readonly #calls = new Map<number, PromiseWithResolvers<IndexAnswer>>();
  #running: { readonly child: ChildProcess; readonly ended: Promise<void> } | undefined;
  #timer: Timer | undefined;
  #lastId = 0;
  #isStopped = false;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Calls are answered in order. Errors: unavailable (the process has died, or was stopped). */
  async call(call: IndexCall): Promise<IndexAnswer> {
    // The process may be on its way out.
    if (this.#running?.child.killed === true) await this.#running.ended;
    if (this.#isStopped) throw processEnded();
    const { child } = (this.#running ??= this.#start());
    const answer = Promise.withResolvers<IndexAnswer>();
    this.#calls.set(++this.#lastId, answer);
    if (this.#calls.size === 1) this.#watch(child);
    child.send({ ...call, id: this.#lastId }, (error) => error !== null && child.kill("SIGKILL"));
    return answer.promise;
  }

  /** A transaction that is cut off is rolled back when its file is opened again. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#running?.child.kill("SIGKILL");
    await this.#running?.ended;
  }

  #start(): { readonly child: ChildProcess; readonly ended: Promise<void> } {
    const child = fork(new URL("main.ts", import.meta.url), {
      execArgv: ["--max-old-space-size=512", "--max-semi-space-size=4", "--disable-sigusr1"],
      env: { NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"] },
      serialization: "advanced",
      stdio: ["ignore", "ignore", "ignore", "ipc"],
    });
    // Where the kernel has this file, it then kills this process first when memory runs out.
    writeFile(`/proc/${child.pid}/oom_score_adj`, "900").catch(() => undefined);
    child.on("message", ({ id, ...answer }: IndexAnswer & { readonly id: number }) => {
      this.#calls.get(id)?.resolve(answer);
      this.#calls.delete(id);
      this.#watch(child);
    });
    const ended = new Promise<unknown>((resolve) => child.on("close", resolve).on("error", resolve)).then(() => {
      this.#running = undefined;
      this.#timer?.cancel();
      for (const { reject } of this.#calls.values()) reject(processEnded());
      this.#calls.clear();
    });
    return { child, ended };
  }

  #watch(child: ChildProcess): void {
    this.#timer?.cancel();
    this.#timer = this.#timers.after(this.#calls.size === 0 ? idleMsMax : silenceMsMax, () => child.kill("SIGKILL"));
  }
}

function processEnded(): HoldfastError {
  return new HoldfastError("unavailable", "The process of the search index has ended.");
}
