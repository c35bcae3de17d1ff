import type { Socket } from "node:net";
import { anonymousClient, ClientTree, type ClientId } from "@holdfast/base";
import { tcpSocketOf } from "./socket-internals.ts";

/** The connection of a request. */
export interface Connection {
  /**
   * Assigns this connection to a client, and marks it as that client's most recently used connection. The connection
   * still counts towards the client's total after it becomes idle.
   */
  chargeTo(client: ClientId): void;
}

/**
 * Tracks the open connections on one port. A new connection is never refused, because behind a proxy the IP address
 * does not identify the caller. Instead, when the connection limit is reached, this class finds the client with the
 * most connections and closes that client's least recently used connection.
 */
export class Connections {
  readonly #open = new ClientTree<Socket>();
  readonly #countMax: number;
  readonly #closed: { add(): void } | undefined;

  /** `closed` counts the connections that are closed to make room. */
  constructor(countMax: number, closed?: { add(): void }) {
    this.#countMax = countMax;
    this.#closed = closed;
  }

  /** Adds a TCP connection that has just been accepted, before any TLS handshake. */
  add(socket: Socket): void {
    if (this.#open.weight >= this.#countMax) this.#closeOne();
    // A listener for both IP versions reports IPv4 addresses in their IPv6 form.
    this.#open.set(socket, anonymousClient((socket.remoteAddress ?? "").replace(/^::ffff:(?=\d+\.)/, "")));
    socket.once("close", () => this.#open.delete(socket));
  }

  /** Returns the connection for the socket of a request. */
  of(requestSocket: Socket): Connection {
    const socket = tcpSocketOf(requestSocket);
    return {
      chargeTo: (client) => {
        if (this.#open.has(socket)) this.#open.set(socket, client);
      },
    };
  }

  closeAll(): void {
    for (const socket of this.#open.items()) socket.destroy();
  }

  #closeOne(): void {
    const [oldest] = this.#open.itemsOfLargest();
    if (oldest === undefined) return;
    this.#open.delete(oldest);
    oldest.destroy();
    this.#closed?.add();
  }
}
