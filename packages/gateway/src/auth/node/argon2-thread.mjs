import { argon2Sync } from "node:crypto";
import { readlinkSync } from "node:fs";
import { setPriority } from "node:os";
import { parentPort } from "node:worker_threads";

/**
 * Runs on a thread of its own: computes one Argon2id tag for each message. To start quickly it imports nothing of ours, and
 * is plain JavaScript: Node would first load its TypeScript parser.
 */
const port = parentPort;
if (port === null) throw new Error("This module is started as a worker thread.");

/**
 * Linux schedules threads, not processes. With this niceness the thread gets a tenth of a core that somebody else wants,
 * and all of one that nobody wants.
 */
const niceness = 10;

function yieldToTransfers() {
  try {
    setPriority(Number(readlinkSync("/proc/thread-self").split("/").at(-1)), niceness);
  } catch {
    // Elsewhere, hashing competes with the rest of the gateway.
  }
}

yieldToTransfers();
port.on("message", (parameters) => {
  port.postMessage(new Uint8Array(argon2Sync("argon2id", parameters)));
});
