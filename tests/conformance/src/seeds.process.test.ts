/** The quick checks of seeds. `seeds.soak.process.test.ts` creates clusters and replaces their machines. */
import { randomBytes } from "node:crypto";
import { readdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { SeededCluster } from "@holdfast/tests-harness";
import { expect, test } from "vitest";

test("an empty machine with seeds creates no cluster, and a machine with a wrong secret is refused", async () => {
  // The only seed needs no other machine's consent, so nothing but the missing `holdfast init` holds it back.
  const cluster = await SeededCluster.prepare(1);
  cluster.machine(1).start();
  await cluster
    .machine(1)
    .untilPrinted('No seed has a cluster. If this is a new installation, run "npx holdfast init"');

  const wrongSecretFile = path.join(cluster.folder, "wrong-secret");
  await writeFile(wrongSecretFile, randomBytes(32).toString("hex"));
  const refused = cluster.machine(2).start({ environment: { HOLDFAST_JOIN_SECRET_FILE: wrongSecretFile } });
  expect(await refused.exited).toBe(1);
  expect(refused.output()).toMatch(/The secret in --join-secret-file was rejected by 127.0.0.2.*Nothing was changed/);

  expect((await readdir(cluster.folder)).sort()).toEqual(["secret", "wrong-secret"]);
  await expect(fetch(`${cluster.machine(1).origin}/readyz`)).rejects.toThrow("fetch failed");
});
