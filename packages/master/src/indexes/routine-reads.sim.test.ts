import { chunkTable } from "@holdfast/domain/cluster";
import { entryTable, versionTable } from "@holdfast/domain/tree";
import { expect, onTestFinished, test, vi } from "vitest";
import { clusterOf, userOf, writeFile } from "../../test/sim-files.ts";

// A new leader starts its hourly and daily passes immediately, so this also covers the work of an idle day. Scrubs
// decode no rows, so they are not counted.
test("a restart and an election do not read the rows of all files or chunks", async () => {
  const { cluster, nodes } = await clusterOf(1, 3);
  const owner = await userOf(cluster);
  for (let number = 0; number < 30; number++) await writeFile(cluster, nodes, { ...owner, name: `${number}.txt` });
  await cluster.world.runFor(5000);
  const decoders = [entryTable, versionTable, chunkTable].map(({ value }) => vi.spyOn(value, "decode"));
  onTestFinished(() => void vi.restoreAllMocks());
  for (const id of cluster.ids) cluster.crash(id);
  await cluster.startAll();
  await cluster.leader();
  await cluster.status();
  await cluster.world.runFor(15_000);
  for (const { mock } of decoders) expect(mock.calls.length).toBeLessThan(10);
});
