import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { CommandLine, freePort, signIn, startLocalCluster, waitFor } from "@holdfast/tests-harness";
import { destroyAfterTest, separateProcesses, smallestCluster } from "@holdfast/tests-harness";
import { expect, onTestFinished, test } from "vitest";

test.each([
  { what: "one process", flags: smallestCluster },
  { what: "separate processes", flags: [...smallestCluster, ...separateProcesses] },
])("a machine with $what rests despite health checks, and its supervisor can be woken", async ({ flags }) => {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-rest-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const healthUrl = `http://127.0.0.1:${await freePort()}`;
  const cluster = destroyAfterTest(
    await startLocalCluster({ flags: [...flags, "--health-port", new URL(healthUrl).port] }),
  );
  const admin = await signIn(cluster.origin);
  let restingCount = 0;
  const hasRested = async (): Promise<boolean> => {
    const checks = await Promise.all([cluster.origin, healthUrl].map((url) => fetch(`${url}/readyz`)));
    const isResting = /^holdfast_master_resting\S* 1$/m.test(await (await fetch(`${healthUrl}/metrics`)).text());
    restingCount = isResting && checks.every(({ ok }) => ok) ? restingCount + 1 : 0;
    // This many checks take longer than the supervisor needs to begin its rest.
    return restingCount > 50;
  };
  await waitFor("a rest", hasRested, 120_000);

  const environment = { HOLDFAST_SERVER: cluster.origin, HOLDFAST_TOKEN: admin.token };
  const bundle = await new CommandLine(folder).run(["admin", "support-bundle", path.join(folder, "bundle.zip")], {
    environment,
  });
  expect(bundle).toMatchObject({ code: 0, stderr: expect.not.stringContaining("Not included") });
});
