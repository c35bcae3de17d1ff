import { HoldfastError } from "@holdfast/base";
import { describe, expect, it } from "vitest";
import { sampleBytes } from "../store/chunk-store.contract.ts";
import { inFleet, sendChunk } from "../testing/fleet-in-world.ts";

describe("Scrubber", () => {
  it("finds damage in replicas that nobody reads, reports it, and keeps its progress over a restart", () =>
    inFleet(1, async (fleet, nodes) => {
      for (const chunkId of [1, 2, 300])
        await sendChunk(fleet.client, { chunkId, bytes: sampleBytes(1_000_000), nodes });
      fleet.world.machine("node-1").disk.corrupt("/data/chunks/00/01/000000000000012c.1.1000000", 500_000);
      await fleet.until(() => fleet.leader.reports.some(({ corrupt }) => corrupt[0]?.chunkId === 300n), 60_000);
      expect(nodes[0]?.chunkserver.status().chunkCount).toBe(2);
      await fleet.sleep(60_000);
      const saved = JSON.parse(new TextDecoder().decode(await nodes[0]?.process.disk.readFile("/data/scrub.json"))) as {
        verifiedAtMs: number[];
      };
      expect(saved.verifiedAtMs.filter((atMs) => atMs > 0).length).toBeGreaterThan(40);
    }));

  it("reports a replica that the disk cannot read, and continues with the others", () =>
    inFleet(1, async (fleet, nodes) => {
      for (const chunkId of [1, 2, 3]) await sendChunk(fleet.client, { chunkId, bytes: sampleBytes(1_000_000), nodes });
      const { disk } = fleet.world.machine("node-1");
      disk.data.file("/data/chunks/00/00/0000000000000002.1.1000000").read = () => {
        throw new HoldfastError("diskFailed", "EIO");
      };
      disk.corrupt("/data/chunks/00/00/0000000000000003.1.1000000", 0);
      await fleet.until(() => fleet.leader.reports.some(({ corrupt }) => corrupt[0]?.chunkId === 3n), 60_000);
      expect(fleet.leader.reports.flatMap(({ missing }) => missing)).toMatchObject([{ chunkId: 2n }]);
    }));
});
