import { createHash } from "node:crypto";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { addDigests, replicaDigest, subtractDigest } from "./bucket-digests.ts";

function reference(replica: { chunkId: number; generation: number; lengthBytes: number }): number {
  const input = Buffer.alloc(16);
  input.writeBigUInt64BE(BigInt(replica.chunkId), 0);
  input.writeUInt32BE(replica.generation, 8);
  input.writeUInt32BE(replica.lengthBytes, 12);
  return createHash("sha256").update(input).digest().readUIntBE(0, 6);
}

const anyReplica = fc.record({
  chunkId: fc.maxSafeNat(),
  generation: fc.integer({ min: 1, max: 0xffff_ffff }),
  lengthBytes: fc.integer({ min: 1, max: 64 * 1024 ** 2 }),
});

describe("replicaDigest", () => {
  test("matches the documented example", () => {
    expect(replicaDigest({ chunkId: 1, generation: 1, lengthBytes: 4194304 })).toBe(55737133733294);
  });

  test("equals the system's SHA-256 for any replica", () => {
    fc.assert(
      fc.property(anyReplica, (replica) => {
        expect(replicaDigest(replica)).toBe(reference(replica));
      }),
    );
  });

  test("sums are independent of the order, and removing a digest undoes adding it", () => {
    fc.assert(
      fc.property(fc.array(anyReplica, { minLength: 1 }), (replicas) => {
        const digests = replicas.map(replicaDigest);
        const sum = digests.reduce(addDigests, 0);
        expect(digests.toReversed().reduce(addDigests, 0)).toBe(sum);
        expect(digests.reduce(subtractDigest, sum)).toBe(0);
      }),
    );
  });
});
