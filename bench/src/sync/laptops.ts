/** What the sync benchmark needs from each program, and the proxy that counts their traffic. */
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { sumOf } from "@holdfast/base";

export interface Laptop {
  /** The synced folder. */
  readonly root: string;
  /** Starts the client, and waits until it has synced this many files. */
  start(fileCount: number): Promise<Client>;
}

export interface Client {
  readonly pid: number;
  stop(): Promise<void>;
}

/** A server, and two laptops that sync one folder through it. */
export interface SyncSetup {
  readonly serverPids: readonly number[];
  readonly laptops: readonly [Laptop, Laptop];
  /** Returns the bytes that both laptops have sent and received so far. */
  readonly trafficBytes: () => number;
  /** Carries a change from the first laptop to the second. Only a program that does not watch its folder needs this. */
  readonly propagate?: () => Promise<void>;
}

/** Forwards TCP connections to a server, and counts their bytes in both directions. */
export async function startCountingRelay(cleanup: AsyncDisposableStack, host: string, serverPort: number) {
  const sockets: Socket[] = [];
  const relay = createServer({ noDelay: true }, (socket) => {
    const upstream = connect({ host, port: serverPort, noDelay: true });
    sockets.push(socket);
    socket.on("error", () => upstream.destroy()).pipe(upstream);
    upstream.on("error", () => socket.destroy()).pipe(socket);
  });
  await once(relay.listen(0, "127.0.0.1"), "listening");
  cleanup.defer(() => {
    relay.close();
    for (const socket of sockets) socket.destroy();
  });
  const trafficBytes = (): number => sumOf(sockets, ({ bytesRead, bytesWritten }) => bytesRead + bytesWritten);
  return { port: (relay.address() as AddressInfo).port, trafficBytes };
}
