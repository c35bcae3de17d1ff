import { once } from "node:events";
import { createServer, request as forward, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";

/** A request that a client has sent. */
export interface Recorded {
  readonly method: string;
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  /** Undefined while there is no answer, and if none came. */
  status?: number | undefined;
}

/** Stands between a client and Holdfast, at an address that stays the same. */
export interface RecordingProxy {
  readonly origin: string;
  readonly requests: Recorded[];
  /** Requests for which this holds are answered with 503, as when no gateway runs. */
  refuses: (request: Recorded) => boolean;
  stop(): void;
}

/** `originOf` is asked for every request. A connection that breaks behind the proxy is broken in front of it too. */
export async function startRecordingProxy(originOf: () => string): Promise<RecordingProxy> {
  const server = createServer({ requestTimeout: 0 }, (request, response) => {
    const { method = "", url: path = "", headers } = request;
    const recorded: Recorded = { method, path, headers };
    proxy.requests.push(recorded);
    if (proxy.refuses(recorded)) return void request.resume().once("end", () => response.writeHead(503).end());
    const onward = forward(originOf() + path, { method, headers }, (answer) => {
      recorded.status = answer.statusCode;
      answer
        .once("error", () => response.destroy())
        .pipe(response.writeHead(answer.statusCode ?? 502, answer.statusMessage, answer.headers));
    });
    request.pipe(onward.on("error", () => response.destroy()));
    response.once("close", () => void (response.writableFinished || onward.destroy()));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const proxy: RecordingProxy = {
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests: [],
    refuses: () => false,
    stop: () => server.close().closeAllConnections(),
  };
  return proxy;
}
