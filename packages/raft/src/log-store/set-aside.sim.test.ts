import { silentLogger } from "@holdfast/observability";
import { describe, expect, it } from "vitest";
import { SimCluster } from "../../test/sim-cluster.ts";
import { setLogAside } from "./set-aside.ts";

/** Creates a folder with these files, sets its log aside, and returns the names that remain. */
async function namesAfterSetAside(names: readonly string[]): Promise<readonly string[]> {
  const cluster = new SimCluster({ seed: 1, size: 1 });
  await cluster.startAll();
  const { disk } = (await cluster.elect()).process;
  const run = async (): Promise<readonly string[]> => {
    await disk.makeDirectory("/old");
    for (const name of names) await (await disk.open(`/old/${name}`, "create")).close();
    await setLogAside(disk, "/old", silentLogger);
    return (await disk.list("/old")).toSorted();
  };
  return cluster.world.settle(run(), 5000);
}

describe("setting a log aside", () => {
  const [first, second] = ["log-0000000000000001", "log-0000000000000002"];

  it("keeps the segments that an interrupted attempt has already renamed", async () => {
    const names = await namesAfterSetAside(["identity", `${first}.set-aside`, second]);
    expect(names).toEqual(["identity.set-aside", `${first}.set-aside`, `${second}.set-aside`]);
  });

  it("deletes the log that was set aside before", async () => {
    const names = await namesAfterSetAside(["identity", first, "identity.set-aside", `${second}.set-aside`]);
    expect(names).toEqual(["identity.set-aside", `${first}.set-aside`]);
  });
});
