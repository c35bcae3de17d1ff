import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { connect, type Socket } from "node:net";
import { accountClient, anonymousClient } from "@holdfast/base";
import { createMetrics } from "@holdfast/observability";
import { createNodeClock } from "@holdfast/runtime/node";
import { expect, onTestFinished, test } from "vitest";
import { startHttpGateway } from "../testing/http-gateway.ts";
import { defaultHttpConfig, type HttpConfig } from "./http-config.ts";
import { startHttpServer } from "./http-server.ts";
import { HttpMemory, RequestUsage } from "./request-usage.ts";

function open(port: number, text: string): Socket {
  const socket = connect(port, "127.0.0.1").on("error", () => undefined);
  onTestFinished(() => void socket.destroy());
  socket.write(text);
  return socket;
}

async function startGateway(http: Partial<HttpConfig>) {
  const edge = await startHttpGateway({ http });
  onTestFinished(() => edge.stop());
  return edge;
}

const closed = (socket: Socket) => new Promise((resolve) => socket.resume().once("close", resolve));

test("idle connections from the same IP address displace neither a signed-in connection nor a new one", async () => {
  const edge = await startGateway({ connectionsMax: 8 });
  const path = `/api/v1/files/${await edge.store("a", Buffer.from("a"))}/content`;
  const request = `HEAD ${path} HTTP/1.1\r\nHost: a\r\nAuthorization: ${edge.bearer.Authorization}\r\n\r\n`;
  const answerOf = async (socket: Socket) => String(await once(socket, "data")).slice(0, 12);
  const kept = open(edge.port, request);
  expect(await answerOf(kept)).toBe("HTTP/1.1 200");
  const flood = Array.from({ length: 30 }, () => open(edge.port, "GET / HT"));
  await Promise.all(flood.slice(0, 22).map(closed));
  kept.write(request);
  expect(await answerOf(kept)).toBe("HTTP/1.1 200");
  expect(await answerOf(open(edge.port, request))).toBe("HTTP/1.1 200");
});

test.each([
  ["plain", ""],
  ["compressed", "Content-Encoding: gzip\r\n"],
])(
  "incomplete %s request bodies are closed when they exceed their client's limit, and spare an account",
  async (_, header) => {
    const edge = await startGateway({ memory: { ...defaultHttpConfig.memory, clientBufferBytesMax: 250_000 } });
    const head = `POST /holdfast.drive.v1.SessionService/SignIn HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n`;
    const request = `${head}${header}Content-Length: 900000\r\n\r\n${" ".repeat(100_000)}`;
    const own = open(edge.port, request.replace("\r\n", `\r\nAuthorization: ${edge.bearer.Authorization}\r\n`));
    await expect.poll(() => [...edge.requests].some(({ readableDidRead }) => readableDidRead)).toBe(true);
    const strangers = Array.from({ length: 3 }, () => open(edge.port, request));
    expect(await Promise.race([own, ...strangers].map((one) => closed(one).then(() => one === own)))).toBe(false);
    const metrics = await (await fetch(`${edge.origin}/metrics`)).text();
    expect(metrics).toContain('holdfast_gateway_limit_reclaims_total{resource="buffer_memory"} 1\n');
  },
);

test("when unread responses fill the memory, the oldest response of the heaviest client is closed", async () => {
  // This is more than the buffers of a connection hold.
  const body = Buffer.alloc(16_000_000);
  const limits = { ...defaultHttpConfig.memory, bufferBytesMax: 3.5 * body.length };
  const memory = new HttpMemory(limits, { clock: createNodeClock(), metrics: createMetrics() });
  const responses: ServerResponse[] = [];
  const config = { ...defaultHttpConfig, webDirectory: "/nonexistent", port: 0, stopGraceMs: 0 };
  const server = await startHttpServer(config, (request, response, connection) => {
    const usage = new RequestUsage(memory, response, connection, anonymousClient(undefined));
    usage.chargeTo(accountClient(Number(request.url?.slice(1))));
    responses.push(response.end(body));
  });
  onTestFinished(() => server.stop());
  const port = Number(server.address.split(":")[1]);
  for (const userId of [1, 2, 2, 3]) await once(open(port, `GET /${userId} HTTP/1.1\r\nHost: a\r\n\r\n`), "readable");
  expect(responses.map(({ destroyed }) => destroyed)).toEqual([false, true, false, false]);
});
