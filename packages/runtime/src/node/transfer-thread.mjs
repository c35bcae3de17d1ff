// One of the threads of transfer-threads.ts. Plain JavaScript, because stripping types would double its memory.
import { createHash } from "node:crypto";
import { dlopen, toBuffer } from "node:ffi";
import { parentPort } from "node:worker_threads";
import { crc32 } from "@node-rs/crc32";

const { preadv2, send, poll } = dlopen(null, {
  preadv2: { arguments: ["int32", "pointer", "int32", "int64", "int32"], return: "int64" },
  send: { arguments: ["int32", "pointer", "uint64", "int32"], return: "int64" },
  poll: { arguments: ["pointer", "uint64", "int32"], return: "int32" },
}).functions;
// From linux/fs.h, sys/socket.h and poll.h.
const [rwfNowait, msgDontwait, msgNosignal, pollOut] = [8, 0x40, 0x4000, 4];

/** So much is still in the core's cache when its checksum is computed. */
const stepBytes = 256 * 1024;

const iovec = new BigUint64Array(2);
const pollFd = new Int32Array(new ArrayBuffer(8));

/** Fills the regions from the start of a file. Returns their CRC-32, or undefined if any byte is not in the page cache. */
function readAll({ descriptor, regions }) {
  let checksum = 0;
  let positionBytes = 0n;
  for (const { address, lengthBytes } of regions) {
    const region = toBuffer(address, lengthBytes, false);
    for (let doneBytes = 0; doneBytes < lengthBytes; doneBytes += stepBytes) {
      const step = region.subarray(doneBytes, doneBytes + stepBytes);
      iovec.set([address + BigInt(doneBytes), BigInt(step.length)]);
      if (Number(preadv2(descriptor, iovec, 1, positionBytes, rwfNowait)) !== step.length) return undefined;
      checksum = crc32(step, checksum);
      positionBytes += BigInt(step.length);
    }
  }
  return checksum;
}

/** Returns how many bytes the socket has taken. After an error, the event loop's own write fails too. */
function sendAll({ descriptor, regions }, waitMs) {
  const untilMs = performance.now() + waitMs;
  let sentBytes = 0;
  for (const { address, lengthBytes } of regions)
    for (let doneBytes = 0; doneBytes < lengthBytes;) {
      const rest = [address + BigInt(doneBytes), BigInt(lengthBytes - doneBytes)];
      const count = Math.max(0, Number(send(descriptor, ...rest, msgDontwait | msgNosignal)));
      doneBytes += count;
      sentBytes += count;
      if (doneBytes < lengthBytes && !hasRoomBefore(descriptor, untilMs)) return sentBytes;
    }
  return sentBytes;
}

function hasRoomBefore(descriptor, untilMs) {
  const leftMs = Math.ceil(untilMs - performance.now());
  // The events that are asked for, and above them those that have happened.
  pollFd.set([descriptor, pollOut]);
  return leftMs > 0 && poll(pollFd, 1n, leftMs) === 1 && pollFd[1] >>> 16 === pollOut;
}

function sha256({ regions }) {
  const hash = createHash("sha256");
  for (const { address, lengthBytes } of regions) hash.update(toBuffer(address, lengthBytes, false));
  return new Uint8Array(hash.digest());
}

const jobs = { readAll, sendAll, sha256 };
parentPort.on("message", ({ kind, input, waitMs }) => {
  const result = jobs[kind](input, waitMs);
  parentPort.postMessage(result, result instanceof Uint8Array ? [result.buffer] : []);
});
parentPort.postMessage("ready");
