import { crc32 } from "node:zlib";
import { must } from "@holdfast/base";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { collect, inPieces, sampleBytes, testChunkSizeBytes, withClient } from "./testing/client-in-world.ts";

const size = 5 * testChunkSizeBytes + 123;

describe("reading", () => {
  it("returns the bytes of any range", () =>
    withClient(async ({ bytes, scope, masters }) => {
      const content = sampleBytes(size);
      const layout = masters.layoutOf((await bytes.write(inPieces(content, 100_000), scope)).chunks);
      const range = fc
        .tuple(fc.nat(size), fc.nat(size))
        .map(([left, right]) => [Math.min(left, right), Math.max(left, right)] as const);
      await fc.assert(
        fc.asyncProperty(range, async ([start, end]) => {
          const read = await collect(
            bytes.read({ layout, userId: 7n }, { offsetBytes: start, lengthBytes: end - start }, scope),
          );
          expect(Buffer.compare(read, content.subarray(start, end))).toBe(0);
        }),
        { numRuns: 60 },
      );
      await expect(
        collect(bytes.read({ layout, userId: 7n }, { offsetBytes: size - 1, lengthBytes: 2 }, scope)),
      ).rejects.toMatchObject({ kind: "invalidArgument" });
    }));

  it.each(["CRC-32", "SHA-256"])(
    "reads another replica when one is missing or fails its %s, and reports it",
    (checksum) =>
      withClient(async ({ bytes, scope, masters, nodes, process }) => {
        const content = sampleBytes(testChunkSizeBytes);
        const written = await bytes.write(inPieces(content, 100_000), scope);
        const layout = masters.layoutOf(written.chunks);
        const chunkId = must(written.chunks[0], "one chunk").chunkId;
        if (checksum === "CRC-32") must(layout.chunks[0], "one chunk").crc32 = crc32(content);
        const [first, second] = nodes.nodes.filter((node) => node.chunks.has(chunkId));
        const damaged = content.slice();
        damaged[5] = (damaged[5] ?? 0) ^ 1;
        first?.chunks.set(chunkId, damaged);
        second?.chunks.delete(chunkId);
        expect(
          await collect(bytes.read({ layout, userId: 7n }, { offsetBytes: 0, lengthBytes: content.length }, scope)),
        ).toEqual(content);
        await process.timers.sleep(100);
        expect(masters.reports.map(({ nodeId, reason }) => [nodeId, reason])).toEqual([
          [first?.nodeId, "corrupt"],
          [second?.nodeId, "missing"],
        ]);
      }),
  );

  it("tries a second replica when the first is slow, and ranks the slow node last afterwards", () =>
    withClient(async ({ bytes, scope, masters, nodes, process }) => {
      const content = sampleBytes(size);
      const layout = masters.layoutOf((await bytes.write(inPieces(content, 100_000), scope)).chunks);
      nodes.node(2).delayMs = 20_000;
      const beganMs = process.clock.monotonicMs();
      expect(await collect(bytes.read({ layout, userId: 7n }, { offsetBytes: 0, lengthBytes: size }, scope))).toEqual(
        content,
      );
      const tookMs = process.clock.monotonicMs() - beganMs;
      expect(tookMs).toBeLessThan(1000);
      const again = process.clock.monotonicMs();
      expect(await collect(bytes.read({ layout, userId: 7n }, { offsetBytes: 0, lengthBytes: size }, scope))).toEqual(
        content,
      );
      expect(process.clock.monotonicMs() - again, "no read waits for it again").toBeLessThan(100);
    }));

  it("continues when a node crashes in the middle of a read", () =>
    withClient(async ({ bytes, scope, masters, nodes }) => {
      const content = sampleBytes(size);
      const layout = masters.layoutOf((await bytes.write(inPieces(content, 100_000), scope)).chunks);
      const parts: Uint8Array[] = [];
      for await (const part of bytes.read({ layout, userId: 7n }, { offsetBytes: 0, lengthBytes: size }, scope)) {
        if (parts.length === 1) nodes.node(3).process.crash();
        parts.push(part);
      }
      expect(Buffer.compare(Buffer.concat(parts), content)).toBe(0);
    }));

  it("asks the masters for new locations when all known replicas are gone", () =>
    withClient(async ({ bytes, scope, masters, nodes }) => {
      const content = sampleBytes(1000);
      const written = await bytes.write(inPieces(content, 1000), scope);
      const stale = masters.layoutOf(written.chunks);
      const chunkId = must(written.chunks[0], "one chunk").chunkId;
      const target = must(
        nodes.nodes.find((node) => !node.chunks.has(chunkId)),
        "a node without a replica",
      );
      for (const node of nodes.nodes) node.chunks.delete(chunkId);
      target.chunks.set(chunkId, content);
      masters.layoutOf(written.chunks);
      expect(
        await collect(bytes.read({ layout: stale, userId: 7n }, { offsetBytes: 0, lengthBytes: 1000 }, scope)),
      ).toEqual(content);
      expect(masters.layoutQueries).toHaveLength(1);
    }));

  it("asks for the layout of the version it reads, as the same user, even if the file has a newer version", () =>
    withClient(async ({ bytes, scope, masters, nodes }) => {
      const [older, newer] = [sampleBytes(1000), sampleBytes(1000, 5)];
      const written = await bytes.write(inPieces(older, 1000), scope);
      masters.layoutOf((await bytes.write(inPieces(newer, 1000), scope)).chunks, 2n);
      const stale = masters.layoutOf(written.chunks, 1n);
      const chunkId = must(written.chunks[0], "one chunk").chunkId;
      const target = must(
        nodes.nodes.find((node) => !node.chunks.has(chunkId)),
        "a node without a replica",
      );
      for (const node of nodes.nodes) node.chunks.delete(chunkId);
      target.chunks.set(chunkId, older);
      masters.layoutOf(written.chunks, 1n);
      const read = bytes.read({ layout: stale, userId: 7n }, { offsetBytes: 0, lengthBytes: 1000 }, scope);
      expect(await collect(read)).toEqual(older);
      expect(masters.layoutQueries).toMatchObject([
        { entryId: 1n, versionId: 1n, principal: { kind: { value: { userId: 7n } } } },
      ]);
    }));

  it("computes the CRC-32 of a file, even if nodes do not know that of a chunk", () =>
    withClient(async ({ bytes, scope, masters }) => {
      const content = sampleBytes(size);
      const layout = masters.layoutOf((await bytes.write(inPieces(content, 100_000), scope)).chunks);
      expect(await bytes.checksum({ layout, userId: 7n }, scope)).toBe(crc32(content));
    }));

  it("fails with unavailable if there is no replica to read, and dataLoss when the last one is damaged", () =>
    withClient(async ({ bytes, scope, masters, nodes }) => {
      const content = sampleBytes(1000);
      const written = await bytes.write(inPieces(content, 1000), scope);
      const layout = masters.layoutOf(written.chunks);
      const chunkId = must(written.chunks[0], "one chunk").chunkId;
      for (const node of nodes.nodes) if (node.chunks.has(chunkId)) node.chunks.set(chunkId, sampleBytes(1000, 9));
      await expect(
        collect(bytes.read({ layout, userId: 7n }, { offsetBytes: 0, lengthBytes: 1000 }, scope)),
      ).rejects.toMatchObject({
        kind: "dataLoss",
      });
      for (const node of nodes.nodes) node.chunks.delete(chunkId);
      // Each node answers that it has no replica, but the file still exists.
      await expect(
        collect(bytes.read({ layout, userId: 7n }, { offsetBytes: 0, lengthBytes: 1000 }, scope)),
      ).rejects.toMatchObject({
        kind: "unavailable",
      });
      const bare = masters.layoutOf(written.chunks);
      await expect(
        collect(bytes.read({ layout: bare, userId: 7n }, { offsetBytes: 0, lengthBytes: 1000 }, scope)),
      ).rejects.toMatchObject({
        kind: "unavailable",
      });
    }));

  it("limits how far it reads ahead, and stops when the consumer does", () =>
    withClient(async ({ bytes, scope, masters, nodes, process }) => {
      const content = sampleBytes(40 * testChunkSizeBytes);
      const layout = masters.layoutOf((await bytes.write(inPieces(content, 500_000), scope)).chunks);
      const iterator = bytes
        .read({ layout, userId: 7n }, { offsetBytes: 0, lengthBytes: content.length }, scope)
        [Symbol.asyncIterator]();
      await iterator.next();
      await process.timers.sleep(10_000);
      const readCount = nodes.nodes.reduce((sum, node) => sum + node.readCount, 0);
      expect(readCount).toBeLessThanOrEqual(10);
      await iterator.return?.(undefined);
      await process.timers.sleep(1000);
      expect(nodes.nodes.reduce((sum, node) => sum + node.readCount, 0)).toBe(readCount);
    }));

  it("ends with cancelled when the caller aborts", () =>
    withClient(async ({ bytes, scope, masters, nodes, abort, process }) => {
      const content = sampleBytes(1000);
      const layout = masters.layoutOf((await bytes.write(inPieces(content, 1000), scope)).chunks);
      for (const node of nodes.nodes) node.delayMs = 10_000;
      const outcome = collect(bytes.read({ layout, userId: 7n }, { offsetBytes: 0, lengthBytes: 1000 }, scope)).catch(
        (error: unknown) => error,
      );
      await process.timers.sleep(10);
      abort();
      expect(await outcome).toMatchObject({ kind: "cancelled" });
    }));
});
