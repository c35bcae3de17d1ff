import { once } from "node:events";
import { createServer, request as sendRequest } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { sumOf } from "@holdfast/base";

/** A proxy in front of a gateway that records its traffic. */
export interface CountingProxy {
  readonly origin: string;
  /** Called before each request is forwarded. If it returns a status, the proxy responds with that status instead. */
  intercept: (path: string, bodyBytes: number) => Promise<number | void> | number | void;
  /** Runs `work`, and returns the paths of its requests and its bytes in both directions, including the headers. */
  measure(work: () => Promise<unknown>): Promise<{ readonly paths: readonly string[]; readonly bytes: number }>;
  stop(): void;
}

/** Starts a proxy on a free port. */
export async function startCountingProxy(gatewayOrigin: string): Promise<CountingProxy> {
  const sockets: Socket[] = [];
  const paths: string[] = [];
  const server = createServer(async (request, response) => {
    const { url = "", method, headers } = request;
    paths.push(url);
    const status = await proxy.intercept(url, Number(headers["content-length"] ?? 0));
    if (status !== undefined) return void request.resume().on("end", () => response.writeHead(status).end());
    const forwarded = sendRequest(gatewayOrigin + url, { method, headers }, (answer) => {
      answer.on("error", () => response.destroy()).pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
    });
    request.pipe(forwarded.on("error", () => response.destroy()));
  });
  server.on("connection", (socket) => sockets.push(socket));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const totalBytes = () => sumOf(sockets, ({ bytesRead, bytesWritten }) => bytesRead + bytesWritten);
  const proxy: CountingProxy = {
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    intercept: () => undefined,
    async measure(work) {
      const [bytesBefore, countBefore] = [totalBytes(), paths.length];
      await work();
      return { paths: paths.slice(countBefore), bytes: totalBytes() - bytesBefore };
    },
    stop: () => server.close().closeAllConnections(),
  };
  return proxy;
}
