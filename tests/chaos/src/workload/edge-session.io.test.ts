import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { Code, ConnectError } from "@connectrpc/connect";
import { expect, it, onTestFinished } from "vitest";
import { chaosUser } from "../cluster/cluster-plan.ts";
import { EdgeSession } from "./edge-session.ts";

/** A session whose gateway accepts the sign-in, and answers all other requests with an internal error. */
async function sessionAtBrokenGateway(): Promise<EdgeSession> {
  const server = createServer((request, response) => {
    if (request.url?.endsWith("/SignIn") === true)
      response.writeHead(200, { "Content-Type": "application/proto" }).end();
    else
      response
        .writeHead(500, { "Content-Type": "application/json" })
        .end(JSON.stringify({ code: "internal", kind: "internal", message: "a bug" }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server[Symbol.asyncDispose]());
  const origins = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  return new EdgeSession({ origins, user: chaosUser, firstGateway: 0, signal: new AbortController().signal });
}

it("fails on an internal error of the gateway, over Connect and over plain HTTP", async () => {
  const session = await sessionAtBrokenGateway();
  await expect(session.list(0n)).rejects.toThrow(/internal error: .*a bug/);
  const file = { entryId: 1n, versionId: 1n, sizeBytes: 1n };
  await expect(session.hashContent(file)).rejects.toThrow(/internal error: .*a bug/);
});

it("retries after an error of its own socket, although Connect calls it Internal", async () => {
  const session = await sessionAtBrokenGateway();
  const errors = [ConnectError.from(Object.assign(new Error("write EPIPE"), { code: "EPIPE" }), Code.Internal)];
  await session.ask(async () => {
    if (errors.length > 0) throw errors.pop();
  });
  expect(Object.fromEntries(session.counts.failedAttempts)).toEqual({ EPIPE: 1 });
});
