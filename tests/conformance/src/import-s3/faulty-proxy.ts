/** A proxy in front of an S3 server, which records requests and can spoil the responses. */
import { once } from "node:events";
import { createServer, request as sendRequest } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";

/** `cut` and `stall` send only the first three quarters of the body, and then close the connection or keep it open. */
export type Fault = "busy" | "cut" | "stall" | "flip";

/** A running proxy. */
export interface FaultyProxy {
  readonly endpoint: string;
  /** The method and URL of every request. */
  readonly requests: string[];
  /** Chooses the fault for a request, given as in `requests`. */
  faultFor: (request: string) => Fault | undefined;
  stop(): void;
}

/** Starts a proxy that keeps the Host header, so that signatures stay valid. */
export async function startFaultyProxy(upstream: string): Promise<FaultyProxy> {
  const server = createServer((request, response) => {
    const { method, url: path, headers } = request;
    proxy.requests.push(`${method} ${path}`);
    const fault = proxy.faultFor(`${method} ${path}`);
    if (fault === "busy") return void response.writeHead(503).end();
    const forwarded = sendRequest(upstream, { method, path, headers }, (answer) => {
      void buffer(answer).then((body) => {
        response.writeHead(answer.statusCode ?? 0, answer.headers);
        if (fault === "flip") body.writeUInt8(body.readUInt8() ^ 1);
        if (fault !== "cut" && fault !== "stall") return void response.end(body);
        response.write(body.subarray(0, body.length * 0.75), () => fault === "cut" && response.destroy());
      });
    });
    request.pipe(forwarded.on("error", () => response.destroy()));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const proxy: FaultyProxy = {
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests: [],
    faultFor: () => undefined,
    stop: () => server.close().closeAllConnections(),
  };
  return proxy;
}
