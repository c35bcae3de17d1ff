import { hash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempDisposable, open } from "node:fs/promises";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { crc32 } from "node:zlib";
import { beforeEach, describe, expect, test } from "vitest";
import { systemCalls } from "./system-calls.ts";
import { readInThread, sendInThread, sha256InThread } from "./transfer-threads.ts";

const content = randomBytes(700_001);

async function connected(): Promise<{ sender: Socket; receiver: Socket }> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const receiver = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const [sender] = (await once(server, "connection")) as [Socket];
  server.close();
  return { sender, receiver };
}

describe.runIf(systemCalls() !== undefined && availableParallelism() > 1)("a transfer thread", () => {
  beforeEach(async () => {
    const { sender, receiver } = await connected();
    await expect.poll(() => sendInThread(sender, [content]), { timeout: 10_000 }).toBeGreaterThan(0);
    for (const socket of [sender, receiver]) socket.destroy();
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

  test("gives up on a client that does not read, and says exactly what it has sent", async () => {
    const { sender, receiver } = await connected();
    const pieces = Array.from({ length: 100 }, (_, start) => content.subarray(start));
    const sentBytes = await sendInThread(sender, pieces);
    expect(sentBytes).toBeLessThan(99 * content.length);
    sender.end();
    expect((await buffer(receiver)).equals(Buffer.concat(pieces, sentBytes))).toBe(true);
  });

  test("does not overtake a write that is waiting", async () => {
    const { sender, receiver } = await connected();
    sender.cork();
    sender.write("head");
    expect(await sendInThread(sender, [content])).toBe(0);
    sender.end();
    expect(String(await buffer(receiver))).toBe("head");
  });

  test("keeps to its own connection when that is closed meanwhile, and then lets it end", async () => {
    const { sender, receiver } = await connected();
    const sending = sendInThread(sender, [content]);
    sender.destroy();
    expect(await sending).toBeGreaterThan(0);
    expect((await buffer(receiver)).length).toBe(await sending);
    expect(await sendInThread(sender, [content])).toBe(0);
  });
});
