/** The quick checks of seeds. `seeds.soak.process.test.ts` creates clusters and replaces their machines. */
import { randomBytes } from "node:crypto";
import { readdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { expect, test } from "vitest";
import { prepareSeededMachines } from "./seeded-machines.ts";

test("an empty machine with seeds creates no cluster, and a machine with a wrong secret is refused", async () => {
  // The only seed needs no other machine's consent, so nothing but the missing `holdfast init` holds it back.
  const machines = await prepareSeededMachines(1);
  machines.start(1);
  await machines.untilPrinted(1, 'No seed has a cluster. If this is a new installation, run "npx holdfast init"');

  const wrongSecretFile = path.join(machines.folder, "wrong-secret");
  await writeFile(wrongSecretFile, randomBytes(32).toString("hex"));
  const refused = machines.start(2, { HOLDFAST_JOIN_SECRET_FILE: wrongSecretFile });
  expect(await refused.exited).toBe(1);
  expect(refused.output()).toMatch(/The secret in --join-secret-file was rejected by 127.0.0.2.*Nothing was changed/);

  expect((await readdir(machines.folder)).sort()).toEqual(["secret", "wrong-secret"]);
  await expect(fetch(`${machines.origin(1)}/readyz`)).rejects.toThrow("fetch failed");
});
