/**
 * Reads properties of sockets for which Node has no public API. These functions use private fields, and their tests
 * will fail if a new version of Node renames those fields.
 */
import type { ServerResponse } from "node:http";
import type { Socket } from "node:net";

interface SocketInternals {
  readonly _parent?: Socket | null;
  readonly _httpMessage?: ServerResponse | null;
}

/** Returns the TCP socket that carries a TLS socket. A plain TCP socket is returned unchanged. */
export function tcpSocketOf(socket: Socket): Socket {
  return (socket as SocketInternals)._parent ?? socket;
}

/** Returns whether an HTTP server has started a response on this socket and has not finished it. */
export function isSendingResponse(socket: Socket): boolean {
  return (socket as SocketInternals)._httpMessage?.headersSent === true;
}
