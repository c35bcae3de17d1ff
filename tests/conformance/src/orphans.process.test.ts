import { separateProcesses, smallestCluster, startLocalCluster, waitFor } from "@holdfast/tests-harness";
import { expect, it } from "vitest";

it("all processes end after their supervisor was killed", async () => {
  const cluster = await startLocalCluster({ flags: [...smallestCluster, ...separateProcesses] });
  const names = ["master-1", "node-1", "gateway-1"];
  const pids = await Promise.all(names.map((name) => cluster.pidOf(name)));
  await cluster.killRole("supervisor");
  const isAlive = (pid: number | undefined): boolean => {
    try {
      return process.kill(pid ?? 0, 0);
    } catch {
      return false;
    }
  };
  await waitFor("all of them to end", () => !pids.some(isAlive));
  expect(pids.some(isAlive)).toBe(false);
  await cluster.destroy();
});
