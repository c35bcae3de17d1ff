import { hash } from "node:crypto";
import fc from "fast-check";
import { expect, test } from "vitest";
import { startLocalHash } from "./local-hash.mjs";
import { StreamHash } from "./stream-hash.ts";

test("the digests of consecutive messages arrive in order, however the messages are split", () =>
  fc.assert(
    fc.asyncProperty(fc.array(fc.array(fc.uint8Array())), async (messages) => {
      const digests: Uint8Array[] = [];
      const stream = new StreamHash(startLocalHash("sha256"), (digest) => digests.push(digest));
      for (const pieces of messages) for (const step of [...pieces, "finish" as const]) stream.add(step);
      await stream.flush();
      expect(digests).toEqual(
        messages.map((pieces) => new Uint8Array(hash("sha256", Buffer.concat(pieces), "buffer"))),
      );
    }),
  ));

test.each([
  { streamCount: 1, pieceCount: 9 },
  { streamCount: 10, pieceCount: 17 },
])("$streamCount readers must wait when they are $pieceCount pieces ahead", async ({ streamCount, pieceCount }) => {
  const thread = Promise.withResolvers<Uint8Array[]>();
  const stalled = { update: () => thread.promise, close: () => undefined };
  const streams = Array.from({ length: streamCount }, () => new StreamHash(stalled));
  const piece = new Uint8Array(2 ** 20);
  let addedCount = 0;
  while (streams.every(({ isBehind }) => !isBehind)) streams[addedCount++ % streamCount]?.add(piece);
  expect(addedCount).toBe(pieceCount);
  thread.resolve([]);
  await Promise.all(streams.map((stream) => stream.catchUp()));
  expect(streams.some(({ isBehind }) => isBehind)).toBe(false);
});
