import type { ServerResponse } from "node:http";
import { sendFileInThread } from "@holdfast/runtime/node";
import type { RequestScope } from "../fs/ports.ts";
import type { OpenFile } from "../fs/read-file.ts";

/** Where Node keeps the head between `writeHead` and the first write. It has no public way to get it or to take it back. */
interface PreparedHead {
  _header: string | null;
  _headerSent: boolean;
}

/**
 * Answers with a whole file by a single job of a thread, which reads, verifies and sends it (ADR 71). Status and headers
 * are set before. `sendRest` gets the bytes that the client has not taken at once, and ends the response. Returns false if
 * that was not possible; the response is as it was then. Errors: those of `sendRest`, internal.
 */
export async function sendLocalFile(
  response: ServerResponse,
  withLocalFile: OpenFile["withLocalFile"],
  scope: RequestScope,
  sendRest: (verified: Uint8Array) => Promise<void>,
): Promise<boolean> {
  const { socket } = response;
  if (socket === null || "encrypted" in socket || response.headersSent) return false;
  const isSent = await withLocalFile(scope, async (file) => {
    const prepared = response.writeHead(response.statusCode) as ServerResponse & PreparedHead;
    const unsent = await sendFileInThread(socket, prepared._header ?? "", file);
    if (unsent === undefined) return void Object.assign(prepared, { _header: null, statusMessage: undefined });
    prepared._headerSent = true;
    // The connection may still be full of the answer before this one.
    const headBytes = Math.max(0, unsent.length - file.lengthBytes);
    if (headBytes > 0) socket.write(unsent.subarray(0, headBytes));
    await sendRest(unsent.subarray(headBytes));
    return true;
  });
  return isSent === true;
}
