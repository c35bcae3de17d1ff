import type { IncomingMessage, ServerResponse } from "node:http";

const drainBytesMax = 64 * 1024 * 1024;
const drainMsMax = 10_000;

/**
 * Reads and discards the rest of a request body after an early response. Without this, the client might see a broken
 * connection instead of the response. The connection is closed if the remaining body is too large or arrives too
 * slowly.
 */
export function endUnreadBody(request: IncomingMessage, response: ServerResponse): void {
  if (request.complete || request.destroyed) return;
  let drainedBytes = 0;
  const cut = setTimeout(() => request.destroy(), drainMsMax);
  request.on("data", (bytes: Uint8Array) => {
    drainedBytes += bytes.length;
    if (drainedBytes > drainBytesMax) request.destroy();
  });
  request.once("close", () => clearTimeout(cut));
  request.once("error", () => clearTimeout(cut));
  response.once("error", () => clearTimeout(cut));
  request.resume();
}
