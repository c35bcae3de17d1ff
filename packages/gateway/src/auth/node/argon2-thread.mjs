import { argon2Sync } from "node:crypto";
import { readlinkSync } from "node:fs";
import { setPriority } from "node:os";
import { parentPort } from "node:worker_threads";

/**
 * This worker thread computes one Argon2id tag for each message. To start quickly, it imports no project code and is
 * written in plain JavaScript, so that Node does not have to load its TypeScript parser.
 */
const port = parentPort;
if (port === null) throw new Error("This module is started as a worker thread.");

/**
 * The niceness of this thread, which Linux can set per thread. With this value, the thread gets a tenth of a busy core
 * but can use the whole of an idle core.
 */
const niceness = 10;

function yieldToTransfers() {
  try {
    setPriority(Number(readlinkSync("/proc/thread-self").split("/").at(-1)), niceness);
  } catch {
    // Other systems have no per-thread priorities, so on those systems hashing competes with the rest of the gateway.
  }
}

yieldToTransfers();
port.on("message", (parameters) => {
  port.postMessage(new Uint8Array(argon2Sync("argon2id", parameters)));
});
