import { hash, randomBytes } from "node:crypto";
import { mkdtempDisposable, open } from "node:fs/promises";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { beforeEach, describe, expect, test } from "vitest";
import { systemCalls } from "./system-calls.ts";
import { readInThread, sha256InThread } from "./transfer-threads.ts";

const content = randomBytes(700_001);

describe.runIf(systemCalls() !== undefined && availableParallelism() > 1)("a transfer thread", () => {
  beforeEach(async () => {
    // The first call starts a thread.
    await expect.poll(() => sha256InThread([content]), { timeout: 10_000 }).toBeDefined();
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

  test("hashes pieces, and leaves a backlog of them to the caller", async () => {
    const pieces = [content.subarray(3, 1000), content.subarray(1000)];
    const hashes = await Promise.all(Array.from({ length: 9 }, () => sha256InThread(pieces)));
    expect(hashes[0]).toEqual(new Uint8Array(hash("sha256", content.subarray(3), "buffer")));
    expect(hashes.at(-1)).toBeUndefined();
  });
});
