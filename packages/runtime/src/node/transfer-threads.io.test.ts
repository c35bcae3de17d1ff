import { hash, randomBytes } from "node:crypto";
import { mkdtempDisposable, open } from "node:fs/promises";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { sumTerms } from "@holdfast/base";
import { beforeEach, describe, expect, test } from "vitest";
import { digestsOf, startLocalHash, StreamHash } from "../hashes/index.ts";
import { systemCalls } from "./system-calls.ts";
import { readInThread, startThreadedHash, sumTermsInThread } from "./transfer-threads.ts";

const content = randomBytes(700_001);

describe.runIf(systemCalls() !== undefined && availableParallelism() > 1)("a transfer thread", () => {
  beforeEach(async () => {
    // A hash waits until its thread has started.
    await digestsOf([startThreadedHash("crc32")], [content]);
  });

  test("reads a file with its checksum, but not one that is too short", async ({ skip }) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), "holdfast-runtime-"));
    await using file = await open(join(folder.path, "a"), "w+");
    await file.writeFile(content);
    skip(systemCalls()?.readFromPageCache(file.fd, 0, new Uint8Array(1)) !== true, "no reads without waiting here");
    const targets = [new Uint8Array(300_007).subarray(7), new Uint8Array(400_001)];
    expect(await readInThread(file.fd, targets)).toBe(crc32(content));
    expect(Buffer.concat(targets).equals(content)).toBe(true);
    expect(await readInThread(file.fd, [...targets, new Uint8Array(1)])).toBeUndefined();
  });

  test("computes the same sums as the event loop, also in a used buffer", async () => {
    const terms = [
      { offsetBytes: 3, bytes: content.subarray(1, 200_000), weight: 1 },
      { offsetBytes: 0, bytes: content.subarray(300_002, 600_001), weight: 142 },
    ];
    const [sum, expected] = [Buffer.alloc(400_001, 255), Buffer.alloc(400_001)];
    await sumTermsInThread(sum, terms);
    sumTerms(expected, terms);
    expect(sum.equals(expected)).toBe(true);
  });

  test("leaves reads to the caller while it has a backlog of data to hash", async () => {
    const hashing = Array.from({ length: 4 }, () => startThreadedHash("crc32"));
    const updates = hashing.map((running) => running.update([content, content]));
    // A thread would fail to read from this descriptor too, but only after the hashes.
    const read = readInThread(-1, [new Uint8Array(content.length)]).then(() => "read");
    expect(await Promise.race([read, ...updates])).toBe("read");
    await Promise.all(updates);
    for (const running of hashing) running.close();
  });
});

test("interleaved streams get the same digests on threads as on the event loop", async () => {
  const algorithms = ["md5", "sha256", "crc32c", "crc64nvme"] as const;
  const pieces = [content.subarray(3, 1000), new Uint8Array(), content, content.subarray(7), Uint8Array.of(1)];
  const hashes = algorithms.map((algorithm) => new StreamHash(startThreadedHash(algorithm)));
  for (const piece of pieces) for (const stream of hashes) stream.add(piece);
  const digests = await Promise.all(hashes.map((stream) => stream.digest()));
  for (const stream of hashes) stream.close();
  expect(digests).toEqual(await digestsOf(algorithms.map(startLocalHash), pieces));
  expect(digests[0]).toEqual(new Uint8Array(hash("md5", Buffer.concat(pieces), "buffer")));
});
