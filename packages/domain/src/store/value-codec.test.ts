import { expect, test } from "vitest";
import {
  blob,
  flag,
  later,
  listOf,
  nested,
  optionalBlob,
  optionalFlag,
  optionalIds,
  optionalOf,
  optionalText,
  optionalUint,
  record,
  text,
  uint,
  type Field,
} from "./value-codec.ts";

function outcomeOf(compute: () => unknown): unknown {
  try {
    return compute();
  } catch {
    return "refused";
  }
}

function check<T>(field: Field<T>, values: readonly T[]): void {
  const codec = record<{ value: T }>({ value: field });
  for (const row of values.map((value) => ({ value, unstored: 1 })))
    expect(outcomeOf(() => codec.normalise(row))).toStrictEqual(outcomeOf(() => codec.decode(codec.encode(row))));
}

test("normalising a value has the same result as encoding and decoding it", () => {
  const numbers = [0, -0, 1, -1, -2, 0.5, Number.NaN, Infinity, 2 ** 53 - 1, 2 ** 53];
  const texts = ["", "ä😀", "\ud800", "\udc00a", "\ufeffa", "\0"].flatMap((one) => [one, one.repeat(200)]);
  const arrays = [Uint8Array.of(), Uint8Array.of(1)];
  check(later(uint), numbers);
  check(optionalUint, [...numbers, undefined]);
  check(text, texts);
  check(later(optionalText), [...texts, undefined]);
  check(blob, arrays);
  check(optionalBlob, [...arrays, undefined]);
  check(flag, [true, false]);
  check(optionalFlag, [true, false, undefined]);
  check(optionalIds, [[], [1], [-1], undefined]);
  check(optionalOf(uint), [...numbers, undefined]);
  check(listOf(nested<{ name: string | undefined }>({ name: optionalText })), [
    texts.map((name) => ({ name, unstored: 1 })),
  ]);
});
