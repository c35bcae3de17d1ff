import type { Socket } from "node:net";
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from "node:tls";
import { must } from "@holdfast/base";
import type { TlsCredentials } from "./network-security.ts";

/**
 * Performs the server's side of TLS 1.3 handshakes. It accepts every connection, with or without a client certificate.
 * Permissions are checked for each call instead, because a refused call can carry an explanation and a failed handshake
 * cannot.
 */
export class ServerTls {
  readonly #server: Server;

  /** The credentials must include the process's own certificate. */
  constructor(credentials: TlsCredentials | undefined, onSecure: (socket: TLSSocket) => void) {
    const handshake = { ALPNProtocols: ["h2"], requestCert: true, rejectUnauthorized: false };
    this.#server = createServer({ ...handshake, ...contextOf(credentials) }, onSecure);
    this.#server.on("tlsClientError", (_error, socket) => socket.destroy());
  }

  /** Starts the handshake on an accepted connection. */
  accept(socket: Socket): void {
    this.#server.emit("connection", socket);
  }

  /** Uses other certificates for all later connections. */
  renew(credentials: TlsCredentials | undefined): void {
    this.#server.setSecureContext(contextOf(credentials));
  }
}

function contextOf(credentials: TlsCredentials | undefined): SecureContextOptions {
  const { authority, own } = must(credentials, "a server has a certificate");
  const { certificate, privateKey } = must(own, "a server has a certificate");
  return { minVersion: "TLSv1.3", ca: authority, cert: certificate, key: privateKey };
}
