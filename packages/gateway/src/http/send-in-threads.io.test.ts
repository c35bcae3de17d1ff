import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer, get, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { availableParallelism } from "node:os";
import { buffer } from "node:stream/consumers";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { sendInThreads } from "./send-in-threads.ts";

const pieces = [600_000, 1, 900_000, 1_048_576, 70_000, 2_000_000, 800_000].map((length) => randomBytes(length));
const content = Buffer.concat(pieces);

/** Some pieces are there at once, and others later. */
async function* source(failure: Error | undefined): AsyncGenerator<Uint8Array> {
  for (const [position, piece] of pieces.entries()) {
    if (position % 4 === 3) await nextTurn();
    yield piece;
  }
  if (failure !== undefined) throw failure;
}

interface Options {
  readonly hasLength?: boolean;
  /** `writeHead` was called, which sends nothing yet. */
  readonly isHeadPrepared?: boolean;
  /** The source ends with it, one byte early. */
  readonly failure?: Error;
}

/** Expects the right bytes at the client, also in a header. */
async function download({ hasLength = true, isHeadPrepared = false, failure }: Options = {}) {
  const outcome = { threadBytes: 0, thrown: undefined as unknown };
  await using server = createServer((_request, response) => {
    if (hasLength) response.setHeader("Content-Length", content.length);
    response.setHeader("x-amz-meta-city", "Köln");
    if (isHeadPrepared) response.writeHead(200);
    const send = async (): Promise<void> => {
      const lengthBytes = content.length + (failure === undefined ? 0 : 1);
      for await (const { bytes, sentBytes } of sendInThreads(response, source(failure), lengthBytes)) {
        outcome.threadBytes += sentBytes;
        if (sentBytes < bytes.length) response.write(bytes.subarray(sentBytes));
      }
    };
    void send()
      .catch((thrown: unknown) => (outcome.thrown = thrown))
      .then(() => response.end());
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const request = get({ host: "127.0.0.1", port: (server.address() as AddressInfo).port, agent: false });
  const [answer] = (await once(request, "response")) as [IncomingMessage];
  expect((await buffer(answer)).equals(content)).toBe(true);
  expect(answer.headers["x-amz-meta-city"]).toBe("Köln");
  return outcome;
}

const hasThreads = process.platform === "linux" && availableParallelism() > 1;

test.runIf(hasThreads)(
  "threads and the response together send each byte once, but a chunked body is left alone",
  async () => {
    // The first downloads start a thread.
    for (let count = 0; count < 3;) if ((await download()).threadBytes > 0) count++;
    expect((await download({ hasLength: false })).threadBytes).toBe(0);
  },
);

test.runIf(hasThreads)("a head that is only prepared leaves before the body", async () => {
  await expect.poll(async () => (await download()).threadBytes, { timeout: 10_000 }).toBeGreaterThan(0);
  expect((await download({ isHeadPrepared: true })).threadBytes).toBeGreaterThan(0);
});

test("an error of the source comes after the pieces before it", async () => {
  const failure = new Error("no replica");
  expect((await download({ hasLength: false, failure })).thrown).toBe(failure);
});
