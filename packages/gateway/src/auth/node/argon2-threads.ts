import { once } from "node:events";
import type { argon2Sync } from "node:crypto";
import { Worker } from "node:worker_threads";

export type Argon2Parameters = Parameters<typeof argon2Sync>[1];

/** A thread holds 10 MiB, and a new one delays a sign-in by 30 ms. */
const idleMsMax = 5_000;

/**
 * Computes Argon2id tags on threads of low priority, so that many sign-ins at once slow no transfer down. There are as many
 * threads as tags were lately computed at the same time; the caller limits that.
 */
export class Argon2Threads {
  /** With the timers that end them. */
  readonly #idle = new Map<Worker, NodeJS.Timeout>();

  /** Errors: those of the thread, for example invalid parameters. */
  async derive(parameters: Argon2Parameters): Promise<Uint8Array> {
    const thread = [...this.#idle.keys()].at(-1) ?? startThread();
    clearTimeout(this.#idle.get(thread));
    this.#idle.delete(thread);
    thread.ref();
    thread.postMessage(parameters);
    // Rejects on "error"; such a thread has ended and is not used again.
    const [tag] = (await once(thread, "message")) as [Uint8Array];
    thread.unref();
    const end = (): void => {
      this.#idle.delete(thread);
      void thread.terminate();
    };
    this.#idle.set(thread, setTimeout(end, idleMsMax).unref());
    return tag;
  }
}

function startThread(): Worker {
  return new Worker(new URL("./argon2-thread.mjs", import.meta.url), { name: "argon2", env: {} });
}
