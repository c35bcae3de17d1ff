/** The quick check of `--restore LOCATION`. The soak tests in this folder add failures, S3 and three machines. */
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { signIn, untilShown } from "@holdfast/tests-harness";
import { expect, test } from "vitest";
import { directoryIn, listFiles } from "./destinations.ts";
import { checkDownloads, makeTestFolder, prepareEmptyMachine, startBackedUpCluster } from "./site.ts";

/** A valid key that opens nothing. */
const otherKey = "AGE-SECRET-KEY-1YZFRXCZSVYHEGV7DZCQCC7AE4TPETGVG7ZA5WA62XK33AF80DZTQYXDUK9";

test("an empty machine restores every file with the right key, and has no access to the old cluster", async () => {
  const folder = await makeTestFolder();
  const destination = directoryIn(folder);
  const { cluster, client, files, keyFile } = await startBackedUpCluster(folder, destination, [100, 20_000, 5_000_000]);
  await cluster.stop();
  const backupFiles = await listFiles(destination.location);
  const machine = await prepareEmptyMachine(path.join(folder, "restored"));
  const flags = ["--small", "--restore", destination.location, "--restore-key-file"];

  await writeFile(path.join(folder, "other.key"), otherKey);
  machine.start({ flags: [...flags, path.join(folder, "other.key")] });
  await machine.untilPrinted("Holdfast cannot start", "key");
  await machine.exited;
  expect(existsSync(machine.dataPath)).toBe(false);

  machine.start({ flags: [...flags, keyFile] });
  await machine.untilPrinted("Holdfast is ready", "The restore is complete");
  const restored = await signIn(machine.origin);
  expect(await checkDownloads(restored, files)).toEqual(["intact", "intact", "intact"]);
  const { status, problems } = await untilShown(
    restored,
    "the new machine",
    ({ machines }) => machines[0]?.machineId === 2,
  );
  expect(status?.nodes.map(({ nodeId }) => nodeId)).toEqual([2]);
  expect(problems.map(({ kind }) => kind)).toContain("access_suspended");
  const withOldSession = await fetch(`${machine.origin}/api/v1/files/${files[0]?.entryId}/content`, {
    headers: { Authorization: `Bearer ${client.token}` },
  });
  expect(withOldSession.status).toBe(401);
  for (const name of ["authority.crt", "join.secret"])
    expect(await readFile(path.join(machine.dataPath, name))).not.toEqual(
      await readFile(path.join(cluster.dataPath, name)),
    );
  expect(await listFiles(destination.location)).toEqual(backupFiles);
});
