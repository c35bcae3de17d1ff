import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempDisposable, statfs, writeFile } from "node:fs/promises";
import { Agent, createServer, get, type IncomingMessage } from "node:http";
import { connect, type AddressInfo } from "node:net";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { crc32 } from "node:zlib";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { usageOf } from "../testing/request-usage.ts";
import { sendRange, type Content } from "./answer-content.ts";
import type { Exchange } from "./exchange.ts";

/** Serves a file, and answers 503 where a thread does not send it. Returns once a thread has. */
async function serve(lengthBytes: number) {
  const content = randomBytes(lengthBytes);
  const folder = await mkdtempDisposable(join(tmpdir(), "holdfast-gateway-"));
  const file = { path: join(folder.path, "replica"), lengthBytes, crc32: crc32(content) };
  await writeFile(file.path, content);
  const opened: Content = {
    sizeBytes: lengthBytes,
    withLocalFile: (_scope, use) => Promise.resolve(file).then(use),
    async *read(_range, _scope, verified) {
      if (verified === undefined) throw new Error("no replica");
      for (let at = 0; at < verified.length; at += 1_000_000) yield verified.subarray(at, at + 1_000_000);
    },
  };
  const checkCallerAgain = vi.fn<Exchange["checkCallerAgain"]>();
  const onPause = vi.fn<() => void>();
  const wereFinished: boolean[] = [];
  const server = createServer((_request, response) => {
    const { signal } = new AbortController();
    response.on("close", () => wereFinished.push(response.writableFinished));
    response.setHeader("Content-Length", lengthBytes).setHeader("x-amz-meta-city", "Köln");
    const usage = usageOf(response, 30, onPause);
    const exchange = { response, scope: { requestId: "test", signal }, usage, checkCallerAgain } as Partial<Exchange>;
    sendRange(exchange as Exchange, opened, { offsetBytes: 0, lengthBytes }).catch(() =>
      response.headersSent ? response.destroy() : response.writeHead(503, { "Content-Length": 2 }).end("no"),
    );
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(async () => {
    server.close().closeAllConnections();
    await folder.remove();
  });
  const { port } = server.address() as AddressInfo;
  const ask = async (agent: Agent | false = false) =>
    (await once(get({ host: "127.0.0.1", port, agent }), "response"))[0] as IncomingMessage;
  await expect.poll(async () => (await buffer(await ask())).length, { timeout: 10_000 }).toBe(lengthBytes);
  const askAndPause = async () => {
    const answer = await ask();
    await expect.poll(() => onPause, { timeout: 10_000 }).toHaveBeenCalled();
    return answer;
  };
  onPause.mockClear();
  return { askAndPause, checkCallerAgain, content, file, port, ask, wereFinished };
}

// ext4, XFS and Btrfs, by statfs(2). Others, such as tmpfs, may have no reads without waiting.
const readsWithoutWaiting = [0xef53, 0x58465342, 0x9123683e].includes((await statfs(tmpdir())).type);

describe.runIf(readsWithoutWaiting && availableParallelism() > 1)("a file that a thread sends", () => {
  test("arrives with its headers, again and again on one connection", async () => {
    const { content, ask } = await serve(700_001);
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    const ports = new Set<number | undefined>();
    for (let count = 0; count < 20; count++) {
      const answer = await ask(agent);
      ports.add(answer.socket.localPort);
      expect(answer.headers["x-amz-meta-city"]).toBe("Köln");
      expect((await buffer(answer)).equals(content)).toBe(true);
    }
    expect(ports.size).toBe(1);
  });

  test("counts as finished although the client hangs up after the last byte", async () => {
    const { ask, wereFinished } = await serve(700_001);
    for (let count = 0; count < 50; count++) await buffer(await ask());
    expect(wereFinished).not.toContain(false);
  });

  test("stays right for a client that pauses, while the thread sends other files", async () => {
    // More than the buffers of a connection hold.
    const [first, second] = [await serve(16_000_000), await serve(16_000_000)];
    const paused = await first.askAndPause();
    for (let count = 0; count < 3; count++) await buffer(await second.ask());
    expect((await buffer(paused)).equals(first.content)).toBe(true);
  });

  test("does not go on after a pause in which its session has ended", async () => {
    const { askAndPause, checkCallerAgain } = await serve(16_000_000);
    const paused = await askAndPause();
    checkCallerAgain.mockRejectedValue(new Error("signed out"));
    await expect(buffer(paused).then(({ length }) => length)).rejects.toThrow("aborted");
  });

  test.each([
    ["is damaged", { crc32: 1 }],
    ["is too short", { lengthBytes: 700_002 }],
    ["is gone", { path: "/nowhere" }],
  ])("leaves room for another answer if it %s", async (_, change) => {
    const { file, ask } = await serve(700_001);
    Object.assign(file, change);
    const answer = await ask();
    expect([answer.statusCode, answer.statusMessage]).toEqual([503, "Service Unavailable"]);
    expect(String(await buffer(answer))).toBe("no");
  });

  test("is not overtaken by the answer to a pipelined request", async () => {
    const { content, port } = await serve(700_001);
    const socket = connect(port, "127.0.0.1");
    socket.write("GET / HTTP/1.1\r\nHost: a\r\n\r\nGET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
    const answers = await buffer(socket);
    const body = answers.subarray(answers.indexOf("\r\n\r\n") + 4);
    expect(body.subarray(0, content.length).equals(content)).toBe(true);
    expect(String(body.subarray(content.length))).toMatch(/^HTTP\/1.1 503 /);
  });
});
