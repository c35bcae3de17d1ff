import { create, ScalarType, type DescField, type DescMessage, type Message } from "@bufbuild/protobuf";
import { concatBytes, isHoldfastError } from "@holdfast/base";
import { ReadChunkResponseSchema } from "@holdfast/proto/chunk/v1/chunk";
import { OverviewService } from "@holdfast/proto/machines/v1/machines";
import { BackupService } from "@holdfast/proto/master/v1/backup";
import { CommandService } from "@holdfast/proto/master/v1/commands";
import { ListFolderResponseSchema } from "@holdfast/proto/master/v1/entries";
import { FleetService } from "@holdfast/proto/master/v1/nodes";
import { QueryService } from "@holdfast/proto/master/v1/queries";
import fc from "fast-check";
import { expect, test } from "vitest";
import { decodeMessage, encodeMessage } from "../../binding/message-codec.ts";
import { copiedBytesMax, copyCodec } from "./copy-message.ts";

const copyOf = <M extends Message>(schema: DescMessage, message: M): M =>
  copyCodec.encode(schema, message).message as M;

/**
 * Sample values for each type. The usual values survive encoding unchanged, whereas the unusual values are altered or
 * rejected.
 */
const samples: Partial<Record<ScalarType, readonly [usual: readonly unknown[], unusual: readonly unknown[]]>> = {
  [ScalarType.BOOL]: [[true, false], [1]],
  [ScalarType.DOUBLE]: [[0, 0.5, Infinity, NaN], ["1"]],
  [ScalarType.INT32]: [
    [0, 1, -1, 2 ** 31 - 1],
    [2 ** 31, 0.5],
  ],
  [ScalarType.UINT32]: [
    [0, -0, 7, 2 ** 32 - 1],
    [-1, 2 ** 32, 0.5, NaN],
  ],
  [ScalarType.UINT64]: [
    [0n, 7n, 2n ** 64n - 1n],
    [-1n, 2n ** 64n, 7],
  ],
  [ScalarType.SINT64]: [[0n, -(2n ** 63n)], [2n ** 63n]],
  [ScalarType.STRING]: [
    ["", "a", "ü🙂"],
    ["\uD83D", "\uFEFFa"],
  ],
  [ScalarType.BYTES]: [[new Uint8Array(0), Buffer.from("ab")], [[1]]],
};

function randomMessage(schema: DescMessage, below: (count: number) => number, depth = 0): Message {
  const valueOf = (field: DescField): unknown => {
    if (field.message !== undefined) return randomMessage(field.message, below, depth + 1);
    const [usual, unusual] = samples[field.scalar ?? ScalarType.INT32] ?? [[3], [-1]];
    const values = below(40) === 39 ? unusual : usual;
    return values[below(values.length)];
  };
  const message = create(schema);
  for (const member of schema.members) {
    if (depth > 3 || below(2) === 0) continue;
    const field = member.kind === "oneof" ? member.fields[below(member.fields.length)] : member;
    if (field === undefined) continue;
    const one = valueOf(field);
    const value = field.fieldKind === "list" ? [one] : field.fieldKind === "map" ? { 1: one } : one;
    Reflect.set(message, member.localName, member.kind === "oneof" ? { case: field.localName, value } : value);
  }
  return message;
}

function outcomeOf(run: () => Message): unknown {
  try {
    return run();
  } catch (error) {
    if (!isHoldfastError(error)) throw error;
    return error.kind;
  }
}

test("copying gives the same result or error as encoding and decoding", () => {
  const schemas = [CommandService, QueryService, FleetService, BackupService, OverviewService]
    .flatMap(({ methods }) => methods)
    .flatMap(({ input, output }) => [input, output]);
  const property = fc.property(
    fc.constantFrom(...schemas),
    fc.infiniteStream(fc.noBias(fc.nat())),
    (schema, numbers) => {
      const message = randomMessage(schema, (count) => (numbers.next().value as number) % count);
      const byWire = outcomeOf(() => decodeMessage(schema, concatBytes(encodeMessage(schema, message))));
      expect(outcomeOf(() => copyOf(schema, message))).toStrictEqual(byWire);
    },
  );
  fc.assert(property, { numRuns: 800 });
});

test("a receiver that changes its answer does not change the sender's", () => {
  const made = () => create(ListFolderResponseSchema, { entries: [{ name: "a", sha256: new Uint8Array([1]) }] });
  const cached = made();
  const received = copyOf(ListFolderResponseSchema, cached);
  for (const entry of received.entries.splice(0)) {
    entry.name = "b";
    entry.sha256.fill(9);
  }
  expect(cached).toEqual(made());
});

test("file data is shared, but never as a Buffer", () => {
  const data = Buffer.alloc(copiedBytesMax + 1);
  const received = copyOf(ReadChunkResponseSchema, create(ReadChunkResponseSchema, { data })).data;
  expect(received.buffer).toBe(data.buffer);
  expect(received).not.toBeInstanceOf(Buffer);
});
