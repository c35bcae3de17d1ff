import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { WireType } from "@bufbuild/protobuf/wire";
import { concatBytes } from "@holdfast/base";
import { FrameSchema, MultiplexRequestSchema, MultiplexResponseSchema } from "@holdfast/proto/rpc/v1/rpc";
import fc from "fast-check";
import { expect, test } from "vitest";
import { bulkBytesMin } from "../../binding/bulk-field.ts";
import { decodeFrames, encodeFrames } from "./frame-codec.ts";

const uint32 = fc.oneof(fc.constantFrom(0, 127, 128, 16_384), fc.integer({ min: 0, max: 2 ** 32 - 1 }));
const text = fc.string({ unit: "grapheme", maxLength: 80, size: "max" });
const fileData = Uint8Array.from({ length: bulkBytesMin }, (_, position) => position % 251);
const pieces = fc.array(fc.oneof(fc.uint8Array(), fc.constant(fileData)), { maxLength: 3 });
const fields = fc.record({
  callId: uint32,
  path: text,
  requestId: text,
  timeoutMs: uint32,
  message: fc.option(pieces, { nil: undefined }),
  creditBytes: uint32,
  isLast: fc.boolean(),
  error: fc.uint8Array({ maxLength: 300, size: "max" }),
  isCancelled: fc.boolean(),
  isClosing: fc.boolean(),
  traceparent: text,
} satisfies Record<keyof typeof FrameSchema.field, unknown>);

test.for([MultiplexRequestSchema, MultiplexResponseSchema])(
  "our codec and the protobuf library encode $name compatibly",
  (schema) => {
    fc.assert(
      fc.property(fc.array(fields, { maxLength: 3 }), (all) => {
        const outgoing = all.map(({ message, ...rest }) => ({ frame: create(FrameSchema, rest), message }));
        const frames = outgoing.map(({ frame, message }) => ({
          ...frame,
          ...(message && { message: concatBytes(message) }),
        }));
        expect(fromBinary(schema, concatBytes(encodeFrames(outgoing))).frames).toEqual(frames);
        expect(decodeFrames(Buffer.from(toBinary(schema, create(schema, { frames }))))).toEqual(frames);
      }),
    );
  },
);

test("file data is not copied", () => {
  expect(encodeFrames([{ frame: create(FrameSchema), message: [fileData] }]).at(-1)).toBe(fileData);
});

test("fields of a later release are skipped", () => {
  const $unknown = [{ no: 99, wireType: WireType.LengthDelimited, data: Uint8Array.of(2, 8, 5) }];
  const frame = create(FrameSchema, { callId: 7 });
  const request = { ...create(MultiplexRequestSchema), frames: [{ ...frame, $unknown }, frame], $unknown };
  expect(decodeFrames(toBinary(MultiplexRequestSchema, request))).toEqual([frame, frame]);
});

test("a frame that is cut short, or shorter than its fields, is refused", () => {
  const frame = create(FrameSchema, { callId: 300, path: "/a/b", isLast: true });
  const bytes = concatBytes(encodeFrames([{ frame, message: [Uint8Array.of(1, 2, 3)] }]));
  for (let length = 1; length < bytes.length; length++)
    expect(() => decodeFrames(bytes.subarray(0, length))).toThrow("is malformed");
  expect(() => decodeFrames(bytes.with(1, bytes.length - 3))).toThrow("is malformed");
});
