import { concatBytes, HoldfastError } from "@holdfast/base";
import fc from "fast-check";
import { expect, test } from "vitest";
import { frameMessage, MessageParser } from "./message-frames.ts";
import { formatTimeout, parseTimeout } from "./timeout-header.ts";

test("messages are decoded unchanged, however the stream is split", () => {
  const message = fc.array(fc.uint8Array({ maxLength: 5000 }), { minLength: 1, maxLength: 3 });
  fc.assert(
    fc.property(
      fc.array(message, { maxLength: 6 }),
      fc.array(fc.integer({ min: 1, max: 6000 }), { minLength: 1 }),
      (messages, cuts) => {
        const stream = Buffer.from(concatBytes(messages.flatMap((pieces) => frameMessage(pieces))));
        const parser = new MessageParser();
        const out: string[] = [];
        for (let position = 0, index = 0; position < stream.length; index++) {
          const size = cuts[index % cuts.length] ?? 1;
          parser.push(stream.subarray(position, position + size), (found) => out.push(found.toString("hex")));
          position += size;
        }
        expect(out).toEqual(messages.map((pieces) => Buffer.from(concatBytes(pieces)).toString("hex")));
        expect(parser.isBetweenMessages).toBe(true);
      },
    ),
  );
});

test("large pieces are framed without a copy", () => {
  const data = new Uint8Array(10_000);
  const pieces = frameMessage([new Uint8Array([18, 144, 78]), data]);
  expect(pieces.length).toBe(2);
  expect(pieces[1]).toBe(data);
  expect([...(pieces[0] ?? [])]).toEqual([0, 0, 0, 39, 19, 18, 144, 78]);
});

test("oversized and compressed messages are refused before they are buffered", () => {
  const push =
    (...prefix: number[]) =>
    () =>
      new MessageParser().push(Buffer.from(prefix), () => undefined);
  // The limit is 16 MiB for the message, plus 64 KiB for the envelope that the shared stream adds.
  expect(push(0, 1, 1, 0, 0)).not.toThrow();
  expect(push(0, 1, 1, 0, 1)).toThrow(HoldfastError);
  expect(push(0, 255, 255, 255, 255)).toThrow(/exceeds the limit/);
  expect(push(1, 0, 0, 0, 1)).toThrow(/Compressed/);
});

test("a stream that ends within a message is recognised", () => {
  const parser = new MessageParser();
  parser.push(Buffer.from([0, 0, 0, 0, 2, 1]), () => expect.unreachable());
  expect(parser.isBetweenMessages).toBe(false);
});

test("timeouts are written in at most eight digits and read in all units", () => {
  expect([0.2, 1500, 1e9].map(formatTimeout)).toEqual(["1m", "1500m", "1000000S"]);
  expect(["1n", "1u", "5m", "5S", "5M", "5H"].map(parseTimeout)).toEqual([1e-6, 1e-3, 5, 5000, 300_000, 18_000_000]);
  expect([undefined, "", "5", "m", "123456789m", "-1m", "1.5S"].map(parseTimeout)).toEqual(
    Array.from({ length: 7 }, () => undefined),
  );
});
