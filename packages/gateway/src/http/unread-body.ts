import type { IncomingMessage, ServerResponse } from "node:http";

const drainBytesMax = 64 * 1024 * 1024;
const drainMsMax = 10_000;

/**
 * Handles a response that was sent before the whole request body arrived. The rest of the body is read and discarded,
 * up to a limit, before the connection is closed. Otherwise the client might see a broken connection instead of the
 * response.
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
