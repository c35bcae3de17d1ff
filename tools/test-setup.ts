import { expect } from "vitest";

// Vitest compares bytes one by one, which takes seconds for a megabyte. Unequal arrays are left to it, for its message.
expect.addEqualityTesters([
  (one: unknown, other: unknown) =>
    one instanceof Uint8Array &&
    other instanceof Uint8Array &&
    one.constructor === other.constructor &&
    Buffer.compare(one, other) === 0
      ? true
      : undefined,
]);
