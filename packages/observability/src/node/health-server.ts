import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { errorMessageOf, HoldfastError, joinAddress, splitAddress } from "@holdfast/base";
import { Connections } from "@holdfast/runtime/node";
import type { Logger } from "../logger.ts";
import type { Metrics } from "../metrics.ts";
import { measureEventLoopDelay } from "./event-loop-delay.ts";

/** Keeps visitors from using up the open files of a process that may also run a master and a gateway. */
const connectionsMax = 128;

export interface Readiness {
  readonly isReady: boolean;
  readonly reason?: string;
}

export interface HealthServerOptions {
  /** The host:port to listen on. Port 0 selects a free port. */
  readonly address: string;
  readonly metrics: Metrics;
  readonly logger: Logger;
  readonly readiness: () => Readiness | Promise<Readiness>;
  /** Returns the body of `/metrics`. By default, `metrics` is rendered. */
  readonly renderMetrics?: () => Promise<string>;
}

export interface HealthServer {
  readonly address: string;
  stop(): Promise<void>;
}

/**
 * Starts the HTTP server for monitoring. `/healthz` returns 200 while the process is running, `/readyz` returns 200 or
 * 503 with a reason, and `/metrics` returns the metrics in the Prometheus text format. Throws `precondition` if the
 * server cannot listen on the address.
 */
export async function startHealthServer(options: HealthServerOptions): Promise<HealthServer> {
  const server = createServer((request, response) => {
    answer(request, response, options).catch((error: unknown) => {
      options.logger.warn("health.answer_failed", { message: errorMessageOf(error) });
      response.destroy();
    });
  });
  const connections = new Connections(connectionsMax);
  server.on("connection", (socket) => connections.add(socket));
  const { host, port } = splitAddress(options.address);
  await new Promise<void>((resolve, reject) => {
    server.once("error", (cause) => {
      reject(
        new HoldfastError(
          "precondition",
          `The health endpoint cannot listen on ${options.address}. Choose a free port.`,
          { cause },
        ),
      );
    });
    server.listen(port, host, resolve);
  });
  const stopMeasuring = measureEventLoopDelay(options.metrics);
  // A listening TCP server always has an `AddressInfo`.
  const bound = server.address() as AddressInfo;
  return {
    address: joinAddress(host, bound.port),
    stop: () =>
      new Promise((resolve) => {
        stopMeasuring();
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

async function answer(request: IncomingMessage, response: ServerResponse, options: HealthServerOptions): Promise<void> {
  request.resume();
  const path = (request.url ?? "/").split("?")[0];
  if (request.method !== "GET" && request.method !== "HEAD")
    return send(response, 405, "Only GET and HEAD are allowed.\n");
  switch (path) {
    case "/healthz":
      return send(response, 200, "ok\n");
    case "/readyz": {
      const { isReady, reason = "not ready" } = await options.readiness();
      return isReady ? send(response, 200, "ready\n") : send(response, 503, `${reason}\n`);
    }
    case "/metrics": {
      const text = (await options.renderMetrics?.()) ?? options.metrics.render();
      return send(response, 200, text, "text/plain; version=0.0.4; charset=utf-8");
    }
    default:
      return send(response, 404, "Not found. Try /healthz, /readyz or /metrics.\n");
  }
}

function send(response: ServerResponse, status: number, body: string, type = "text/plain; charset=utf-8"): void {
  response.writeHead(status, {
    "content-type": type,
    "content-length": Buffer.byteLength(body),
    "cache-control": "no-store",
  });
  response.end(body);
}
