import { once } from "node:events";
import type { argon2Sync } from "node:crypto";
import { Worker } from "node:worker_threads";

export type Argon2Parameters = Parameters<typeof argon2Sync>[1];

/**
 * Computes Argon2id tags on threads of low priority, so that many sign-ins at once slow no transfer down. There are as many
 * threads as tags were ever computed at the same time; the caller limits that.
 */
export class Argon2Threads {
  readonly #idle: Worker[] = [];

  /** Errors: those of the thread, for example invalid parameters. */
  async derive(parameters: Argon2Parameters): Promise<Uint8Array> {
    const thread = this.#idle.pop() ?? startThread();
    thread.ref();
    thread.postMessage(parameters);
    // Rejects on "error"; such a thread has ended and is not used again.
    const [tag] = (await once(thread, "message")) as [Uint8Array];
    thread.unref();
    this.#idle.push(thread);
    return tag;
  }
}

function startThread(): Worker {
  return new Worker(new URL("./argon2-thread.mjs", import.meta.url), { name: "argon2", env: {} });
}
