import { createServer, type Server, type Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { HoldfastError, joinAddress, minuteMs, must, splitAddress } from "@holdfast/base";
import type { Listener } from "../network.ts";
import { versionMismatch } from "../protocol-version.ts";
import type { Dispatcher, DispatcherOptions } from "./dispatcher.ts";
import { grpcJsServerName } from "./grpc-js/grpc-js-options.ts";
import { GrpcJsServer } from "./grpc-js/grpc-js-server.ts";
import { Http2Server } from "./http2/http2-server.ts";
import { ServerTls } from "./server-tls.ts";

/** How long `close` waits for the last responses to be sent before it destroys the sockets. */
const lastAnswersMs = 200;

/**
 * Serves other processes on one port. A connection goes to grpc-js if the client has a cluster certificate and requests
 * grpc-js through the TLS server name (SNI). All other connections go to the HTTP/2 server, which can explain why it
 * refuses a call. Throws `precondition` if the address cannot be used.
 */
export async function listenRemotely(
  address: string,
  dispatcher: Dispatcher,
  ports: DispatcherOptions,
): Promise<Listener> {
  let warnedAtMs = -Infinity;
  // Refused clients keep retrying, so the warning is written at most once a minute.
  const onVersionMismatch = (peer: string): void => {
    if (ports.clock.monotonicMs() - warnedAtMs < minuteMs) return;
    warnedAtMs = ports.clock.monotonicMs();
    ports.logger.warn("rpc.version_mismatch", { peer, reason: versionMismatch().message });
  };
  const http2 = new Http2Server(dispatcher, ports, onVersionMismatch);
  let grpcJs: GrpcJsServer | undefined;
  let closing: Promise<void> | undefined;
  const sockets = new Set<Socket>();
  const track = (socket: Socket): void => {
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket));
  };
  const acceptSecure = (socket: TLSSocket): void => {
    track(socket);
    if (closing !== undefined) socket.destroy();
    else if (socket.servername !== grpcJsServerName || !socket.authorized) http2.accept(socket);
    else (grpcJs ??= new GrpcJsServer(dispatcher, ports)).accept(socket);
  };
  const { security } = dispatcher;
  const tls = security && new ServerTls(security.current(), acceptSecure);
  security?.onChanged(() => tls?.renew(security.current()));
  const server = createServer((socket) => {
    track(socket);
    (tls ?? http2).accept(socket);
  });

  /** Stops accepting connections. Calls in progress have `graceMs` to finish, and then fail with `unavailable`. */
  const close = async (graceMs: number): Promise<void> => {
    const closed = new Promise<void>((resolve) => server.close(() => resolve()));
    dispatcher.drain();
    http2.drain();
    grpcJs?.drain();
    const ending = ports.timers.after(graceMs, () => dispatcher.abortCalls());
    const destroying = ports.timers.after(graceMs + lastAnswersMs, () => {
      // Reverse order destroys each TLS socket before the TCP socket that it wraps.
      for (const socket of [...sockets].reverse()) socket.destroy();
    });
    await closed;
    ending.cancel();
    destroying.cancel();
  };
  return { address: await bind(server, address), close: (graceMs = 0) => (closing ??= close(graceMs)) };
}

/** Starts listening, and returns the address with the port that was actually bound. */
function bind(server: Server, address: string): Promise<string> {
  const { host, port } = splitAddress(address);
  return new Promise((resolve, reject) => {
    server.once("error", (cause) =>
      reject(
        new HoldfastError(
          "precondition",
          `Holdfast cannot listen on ${address} (${cause.message}). Choose another port or address.`,
          { cause },
        ),
      ),
    );
    server.listen(port, host, () => {
      const bound = must(server.address(), "a server that listens has an address");
      resolve(joinAddress(host, typeof bound === "string" ? 0 : bound.port));
    });
  });
}
