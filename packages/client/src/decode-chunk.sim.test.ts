import { randomBytes } from "node:crypto";
import { accountClient, must, sumOf } from "@holdfast/base";
import type { GetFileLayoutResponse } from "@holdfast/proto/master/v1/content";
import { releaseBuffer } from "@holdfast/runtime";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { inPieces, testChunkSizeBytes, withClient, type ClientInWorld } from "./testing/client-in-world.ts";

const chunkBytes = testChunkSizeBytes;
const content = randomBytes(19 * chunkBytes + 50_001);

interface StripedFile extends ClientInWorld {
  /** The layout from before the chunks were sealed. */
  readonly unsealed: GetFileLayoutResponse;
  /** Returns the current layout. */
  readonly locate: () => GetFileLayoutResponse;
  /** Reads a range, compares its bytes, and returns the time that it took. */
  readonly read: (layout: GetFileLayoutResponse, offsetBytes?: number, lengthBytes?: number) => Promise<number>;
  readonly sentBytes: () => number;
}

/** Runs a test with a file whose neighbouring chunks form stripes of 2+1 or 4+2. */
function withStripes(parityCount: number, body: (file: StripedFile) => Promise<void>, chunkSizeBytes = chunkBytes) {
  const test = async (client: ClientInWorld): Promise<void> => {
    const { bytes, masters, nodes, scope, process } = client;
    const { chunks } = await bytes.write(inPieces(content, 100_000), scope);
    await process.timers.sleep(100);
    const unsealed = masters.layoutOf(chunks);
    for (const data of Map.groupBy(chunks, (_, at) => Math.floor(at / (2 * parityCount))).values())
      masters.seal(data, parityCount);
    const read: StripedFile["read"] = async (layout, offsetBytes = 0, lengthBytes = content.length) => {
      const startMs = process.clock.monotonicMs();
      const pieces: Uint8Array[] = [];
      for await (const piece of bytes.read({ layout, userId: 7n }, { offsetBytes, lengthBytes }, scope)) {
        pieces.push(Buffer.from(piece));
        releaseBuffer(piece);
      }
      expect(Buffer.concat(pieces).equals(content.subarray(offsetBytes, offsetBytes + lengthBytes))).toBe(true);
      return process.clock.monotonicMs() - startMs;
    };
    const sentBytes = () => sumOf(nodes.nodes, (node) => node.sentBytes);
    await body({ ...client, unsealed, locate: () => masters.layoutOf(chunks), read, sentBytes });
  };
  return withClient(test, 1, { nodeCount: 3 * parityCount, chunkSizeBytes });
}

describe("reading from stripes", () => {
  it.each([
    [1, [1]],
    [1, [2]],
    [2, [1, 4]],
    [2, [2, 5]],
  ])("returns any range with %i parity chunks while the nodes %j are offline", (parityCount, offlineIds) =>
    withStripes(
      parityCount,
      async ({ masters, locate, read }) => {
        for (const nodeId of offlineIds) masters.offlineIds.add(nodeId);
        await read(locate());
        const offset = fc.nat(content.length);
        const property = fc.asyncProperty(offset, offset, async (one, other) => {
          await read(locate(), Math.min(one, other), Math.abs(one - other));
        });
        await fc.assert(property, { numRuns: 6 });
      },
      // A chunk then fills more than one buffer of the pool, and the last chunk of a stripe is shorter than the others.
      1_100_000,
    ),
  );

  it.each([
    [1, 1],
    [1, 2],
    [2, 1],
    [2, 4],
  ])("reads each member once with %i parity chunks while node %i is offline", (parityCount, nodeId) =>
    withStripes(parityCount, async ({ masters, nodes, locate, read }) => {
      masters.offlineIds.add(nodeId);
      await read(locate());
      expect(sumOf(nodes.nodes, ({ readCount }) => readCount)).toBe(20);
    }),
  );

  it("reads only the same range of the other members for a short range", () =>
    withStripes(1, async ({ masters, locate, read, sentBytes }) => {
      masters.offlineIds.add(1);
      await read(locate(), 2 * chunkBytes + 70_001, 1000);
      expect(sentBytes()).toBe(2000);
    }));

  it("does not make one client wait for all the decodings of another", () =>
    withStripes(1, async ({ bytes, masters, locate, scope }) => {
      masters.offlineIds.add(must(locate().chunks[0]?.places[0], "the chunk has a replica").nodeId);
      const finishedUserIds: number[] = [];
      const readAs = async (userId: number) => {
        const file = { layout: locate(), userId: BigInt(userId) };
        await bytes.readAtOnce(file, { offsetBytes: 1, lengthBytes: 100 }, { ...scope, client: accountClient(userId) });
        finishedUserIds.push(userId);
      };
      await Promise.all([...Array.from({ length: 200 }, () => readAs(1)), readAs(2)]);
      expect(finishedUserIds.indexOf(2)).toBeLessThan(100);
    }));

  it("waits once for a silent node, and uses it again as soon as it answers", () =>
    withStripes(1, async ({ masters, nodes, locate, read, process }) => {
      nodes.node(1).delayMs = 3_600_000;
      expect(await read(locate())).toBeLessThan(1500);
      expect(await read(locate())).toBeLessThan(200);
      nodes.node(1).delayMs = 0;
      await read(locate(), 0, 1000);
      await process.timers.sleep(100);
      const { stripeQueryCount } = masters;
      await read(locate());
      expect(masters.stripeQueryCount).toBe(stripeQueryCount);
    }));

  it("decodes around a second silent node", () =>
    withStripes(2, async ({ masters, nodes, locate, read }) => {
      masters.offlineIds.add(1);
      nodes.node(5).delayMs = 3_600_000;
      expect(await read(locate())).toBeLessThan(1500);
    }));

  it("does not decode while the nodes are only busy", () =>
    withStripes(1, async ({ masters, nodes, locate, read }) => {
      for (const node of nodes.nodes) node.busyMs = 400;
      await Promise.all([read(locate()), read(locate())]);
      nodes.node(1).failsReadsWith = "tooBusy";
      await expect(read(locate(), 0, 1000)).rejects.toMatchObject({ kind: "tooBusy" });
      expect(masters.stripeQueryCount).toBe(0);
    }));

  it("uses a layout from before the chunks were sealed, even if a node is silent", () =>
    withStripes(1, async ({ nodes, unsealed, read }) => {
      nodes.node(1).delayMs = 3_600_000;
      expect(await read(unsealed)).toBeLessThan(2500);
    }));

  it("uses a layout from before the stripes were dissolved", () =>
    withStripes(1, async ({ masters, locate, read }) => {
      masters.offlineIds.add(1);
      const stale = locate();
      masters.offlineIds.clear();
      masters.stripes = [];
      locate();
      expect(await read(stale)).toBeLessThan(200);
      expect(masters.layoutQueries.length, "only the first reads ask again").toBeLessThanOrEqual(4);
    }));

  it("stops decoding during a long download once the node is back", () =>
    withStripes(1, async ({ masters, locate, read, process }) => {
      masters.offlineIds.add(1);
      const stale = locate();
      masters.offlineIds.clear();
      locate();
      for (let chunk = 0; chunk < 10; chunk += 2) {
        await read(stale, chunk * chunkBytes, chunkBytes);
        await process.timers.sleep(4000);
      }
      expect(masters.stripeQueryCount).toBe(2);
    }));

  it("fails instead of returning wrong bytes if a member is damaged, or if the parity is wrong", () =>
    withStripes(1, async ({ masters, nodes, locate, read }) => {
      masters.offlineIds.add(1);
      const parity = must(masters.stripes[0]?.members[2], "the first stripe has parity");
      must(nodes.node(3).chunks.get(parity.chunkId), "the parity is stored").fill(7, 0, 8);
      await expect(read(locate())).rejects.toMatchObject({ kind: "dataLoss" });
      expect(masters.reports).toContainEqual(expect.objectContaining({ chunkId: parity.chunkId, reason: "corrupt" }));
      // This parity chunk matches its own checksum, but belongs to other data.
      const other = must(masters.stripes[1]?.members[2], "the second stripe has parity");
      Object.assign(parity, other);
      await expect(read(locate())).rejects.toMatchObject({ kind: "dataLoss" });
    }));
});
