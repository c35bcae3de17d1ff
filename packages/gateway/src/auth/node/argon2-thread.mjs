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
 * The nice value of this thread. Linux can set a different value for each thread. With this value, the thread gets
 * about a tenth of a core while the machine is busy, and a whole core while it is idle.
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
