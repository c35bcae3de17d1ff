import { assert } from "./assert.ts";

declare const brand: unique symbol;
/** Distinguishes types that have the same shape, so that the compiler rejects an id of the wrong kind. */
export type Brand<T, Name extends string> = T & { readonly [brand]: Name };

/** Id of a file or folder; assigned by the log and never reused. */
export type EntryId = Brand<number, "EntryId">;
/** Id of a chunk; assigned by the log and never reused. */
export type ChunkId = Brand<number, "ChunkId">;
/** Id of a version of a file. */
export type VersionId = Brand<number, "VersionId">;
/** Id of an account. */
export type UserId = Brand<number, "UserId">;
/** Id of a chunkserver, assigned when it joins. */
export type NodeId = Brand<number, "NodeId">;
/** Id of a grant of chunk ids. */
export type GrantId = Brand<number, "GrantId">;

/** Converts a protobuf `uint64`. Throws an assertion error for values that a number cannot represent exactly. */
export function safeInteger(wire: bigint | number): number {
  const value = Number(wire);
  assert(Number.isSafeInteger(value) && value >= 0, "a wire integer fits a safe integer");
  return value;
}

const eightBytes = new DataView(new ArrayBuffer(8));

/**
 * Converts a safe integer to a protobuf `uint64`. In long lists this is faster than `BigInt(value)`, which V8 cannot
 * inline.
 */
export function wireInteger(value: number): bigint {
  if (value === 0) return 0n;
  eightBytes.setUint32(0, value / 2 ** 32);
  eightBytes.setUint32(4, value);
  return eightBytes.getBigUint64(0);
}
