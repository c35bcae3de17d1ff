import { createServer, connect, type Socket } from "node:net";
import { setImmediate as nextIteration } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { listenOnSharedPort } from "./listening-sockets.ts";

const host = "127.0.0.1";

test.runIf(process.platform === "linux")(
  "a burst of connections is accepted in a few event loop iterations",
  async () => {
    const accepted: Socket[] = [];
    const server = createServer((socket) => accepted.push(socket));
    const sockets = await listenOnSharedPort(server, { host, port: 0 }, {});
    const clients = Array.from({ length: 200 }, () => connect(sockets.port, host));
    let iterationCount = 0;
    for (; accepted.length < clients.length; iterationCount++) await nextIteration();
    for (const socket of [...clients, ...accepted]) socket.destroy();
    await sockets.close();
    expect(iterationCount).toBeLessThan(50);
  },
);

test("a second server cannot use the same port until the first server has closed it", async () => {
  const first = await listenOnSharedPort(createServer(), { host, port: 0 }, {});
  const address = { host, port: first.port };
  await expect(listenOnSharedPort(createServer(), address, {})).rejects.toMatchObject({ code: "EADDRINUSE" });
  await first.close();
  const second = await listenOnSharedPort(createServer(), address, {});
  onTestFinished(() => second.close());
  expect(second.port).toBe(first.port);
});
