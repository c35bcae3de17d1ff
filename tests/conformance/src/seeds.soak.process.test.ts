import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { expect, test } from "vitest";
import { signIn, type EdgeClient } from "./edge-client.ts";
import { isComplete, isHealthy, prepareSeededMachines, untilShown, type SeededMachines } from "./seeded-machines.ts";
import { waitFor } from "./wait-for.ts";

const ready = "Holdfast is ready";
const three = ["m1", "m2", "m3"];
const timeout = 900_000;

async function startThree(machines: SeededMachines): Promise<EdgeClient> {
  for (const number of [1, 2, 3]) machines.start(number);
  const codes = (await Promise.all([machines.init(), machines.init(), machines.init()])).map(({ code }) => code);
  expect(codes.toSorted((left, right) => left - right)).toEqual([0, 4, 4]);
  for (const number of [1, 2, 3]) await machines.untilPrinted(number, ready);
  const client = await signIn(machines.origin(1));
  await untilShown(client, "three machines", (overview) => isComplete(three, overview));
  return client;
}

/** Uploads a file, and returns a function that checks it through the gateway at an origin. */
async function upload(client: EdgeClient): Promise<(origin: string, token?: string) => Promise<void>> {
  const bytes = randomBytes(5_000_000);
  expect((await client.put("file", bytes)).status).toBe(201);
  const { entry } = await client.drive.getEntry({ path: "/file" });
  return async (origin, token = client.token) => {
    const headers = { Authorization: `Bearer ${token}` };
    const response = await fetch(`${origin}/api/v1/files/${entry?.entryId}/content`, { headers });
    expect(bytes.equals(new Uint8Array(await response.arrayBuffer()))).toBe(true);
  };
}

async function loseVolume(machines: SeededMachines, number: number): Promise<string> {
  await machines.kill(number);
  const oldPath = path.join(machines.folder, `old-${number}`);
  await rename(machines.dataPath(number), oldPath);
  return oldPath;
}

test("every machine in turn loses its volume and is replaced", { timeout }, async () => {
  const machines = await prepareSeededMachines(3);
  const client = await startThree(machines);
  const check = await upload(client);
  for (const number of [1, 2, 3]) {
    await loseVolume(machines, number);
    machines.start(number);
    expect((await machines.init("--if-needed", "--json")).json()).toMatchObject({ isCreated: false });
    await machines.untilPrinted(number, ready);
    const origin = machines.origin(number);
    await untilShown({ ...client, origin }, `a new m${number}`, (overview) => isComplete(three, overview));
    await check(origin);
  }

  // The old volume turns up again, in place of the new one.
  await machines.kill(1);
  const old = machines.start(1, { HOLDFAST_DATA: path.join(machines.folder, "old-1") });
  expect(await old.exited).toBe(2);
  expect(old.output()).toContain("a new machine has replaced it");
  machines.start(1);
  await untilShown(client, "the same three machines", (overview) => isComplete(three, overview));

  const secret = (await readFile(machines.secretFile, "utf8")).trim();
  const files = await readdir(machines.dataPath(2), { recursive: true, withFileTypes: true });
  for (const file of files.filter((each) => each.isFile() && !each.name.startsWith("ballast"))) {
    const content = await readFile(path.join(file.parentPath, file.name)).catch(() => Buffer.alloc(0));
    expect(content.includes(secret), file.name).toBe(false);
  }

  // Two volumes are lost at the same time, and one of them is found again.
  await rm(path.join(machines.folder, "old-1"), { recursive: true });
  await rm(path.join(machines.folder, "old-2"), { recursive: true });
  await machines.kill(2);
  await loseVolume(machines, 1);
  const found = await loseVolume(machines, 2);
  for (const number of [1, 2]) machines.start(number);
  for (const number of [1, 2, 3]) await machines.untilPrinted(number, "lost the majority of its masters");
  expect((await machines.init()).code).toBe(4);
  await machines.kill(3);
  expect((await machines.init("--if-needed", "--timeout", "2s")).code).toBe(7);
  expect([1, 2].map((number) => existsSync(machines.dataPath(number)))).toEqual([false, false]);
  await machines.kill(2);
  await rename(found, machines.dataPath(2));
  for (const number of [2, 3]) machines.start(number);
  await untilShown(client, "the recovered cluster", (overview) => isComplete(three, overview));
  await check(machines.origin(1));
});

test("a backup key that was not saved survives its machine, until it is deleted", { timeout }, async () => {
  const machines = await prepareSeededMachines(3);
  const client = { ...(await startThree(machines)), origin: machines.origin(2) };
  const filesOf = (name: string): string[] =>
    [1, 2, 3].map((number) => path.join(machines.dataPath(number), name)).filter((file) => existsSync(file));
  const key = await readFile(path.join(machines.dataPath(1), "backup.key"), "utf8");
  await waitFor("two copies", () => filesOf("backup.key.copy").length === 2);
  await loseVolume(machines, 1);
  machines.start(1);
  const { problems } = await untilShown(
    client,
    "the reminder",
    (overview) => isComplete(three, overview) && overview.problems.some(({ kind }) => kind === "backup_key"),
  );
  expect(problems.filter(({ kind }) => kind.startsWith("backup_key"))).toHaveLength(1);
  const [file = "", ...otherFiles] = filesOf("backup.key");
  expect([await readFile(file, "utf8"), otherFiles]).toEqual([key, []]);
  await waitFor("two copies again", () => filesOf("backup.key.copy").length === 2);
  await rm(file);
  await waitFor("the copies to be deleted", () => filesOf("backup.key.copy").length === 0, 180_000);
  expect(filesOf("backup.key")).toEqual([]);
});

test("a backup key that was lost with its copies is reported, until there is a new key", { timeout }, async () => {
  const machines = await prepareSeededMachines(3);
  const client = { ...(await startThree(machines)), origin: machines.origin(3) };
  const copies = [2, 3].map((number) => path.join(machines.dataPath(number), "backup.key.copy"));
  await waitFor("two copies", () => copies.every((file) => existsSync(file)));
  for (const number of [2, 3]) await machines.kill(number);
  await loseVolume(machines, 1);
  for (const file of copies) await rm(file);
  for (const number of [1, 2, 3]) machines.start(number);
  const untilKeyProblem = (kind: string) =>
    untilShown(client, kind, (overview) => {
      const kinds = overview.problems.map((problem) => problem.kind).filter((each) => each.startsWith("backup_key"));
      return isComplete(three, overview) && kinds.join() === kind;
    });
  await untilKeyProblem("backup_key_lost");
  await machines.kill(2);
  machines.start(2, { HOLDFAST_NEW_BACKUP_KEY: "true" });
  await untilKeyProblem("backup_key");
});

test("a cluster with many small files is recovered from one master", { timeout }, async () => {
  const machines = await prepareSeededMachines(3);
  const client = await startThree(machines);
  const check = await upload(client);
  for (let number = 0; number < 1000; number++)
    expect((await client.put(`small-${number}`, randomBytes(140_000))).status).toBe(201);
  await untilShown(client, "all replicas", (overview) => isComplete(three, overview));
  for (const number of [2, 3]) await loseVolume(machines, number);
  await machines.kill(1);
  const master = path.join(machines.dataPath(1), "master-1");
  await machines.commandLine.ok(["master", "recover", "--data", master, "--yes"]);
  const startedAtMs = performance.now();
  for (const number of [1, 2, 3]) machines.start(number);
  await machines.untilPrinted(2, ready);
  const recovered = await signIn(machines.origin(2));
  console.log(`Users could sign in after ${Math.round(performance.now() - startedAtMs)} ms.`);
  await untilShown(recovered, "the recovered cluster", (overview) => isComplete(three, overview));
  console.log(`The cluster was complete after ${Math.round(performance.now() - startedAtMs)} ms.`);
  await check(recovered.origin, recovered.token);
});

test("a machine is added, removed, and joins again under its name with a new secret", { timeout }, async () => {
  const machines = await prepareSeededMachines(3);
  const client = await startThree(machines);
  await upload(client);
  await machines.kill(1);
  machines.start(4);
  await machines.untilPrinted(4, ready);
  machines.start(1);
  const four = await untilShown(client, "four machines", (overview) => isComplete([...three, "m4"], overview));
  expect(four.machines.find(({ name }) => name === "m4")).toMatchObject({ wantsMaster: false, hasGateway: true });

  const environment = { HOLDFAST_SERVER: client.origin, HOLDFAST_TOKEN: client.token };
  await machines.commandLine.ok(["admin", "machine", "remove", "m4", "--force", "--yes"], { environment });
  await machines.untilPrinted(4, "An administrator removed this machine");
  await machines.kill(4);
  expect(await machines.start(4).exited).toBe(2);

  await rm(machines.dataPath(4), { recursive: true });
  const oldSecretFile = path.join(machines.folder, "old-secret");
  await rename(machines.secretFile, oldSecretFile);
  await writeFile(machines.secretFile, randomBytes(32).toString("hex"));
  const refused = machines.start(4, { HOLDFAST_JOIN_SECRET_FILE: oldSecretFile });
  expect([await refused.exited, existsSync(machines.dataPath(4))]).toEqual([1, false]);
  expect(refused.output()).toContain("The secret in --join-secret-file was rejected");
  machines.start(4);
  await untilShown(client, "m4 again", (overview) => isComplete([...three, "m4"], overview));
});

test("an old volume that holds the last replicas is still used after its replacement", { timeout }, async () => {
  const machines = await prepareSeededMachines(3);
  const client = await startThree(machines);
  const environment = { HOLDFAST_SERVER: client.origin, HOLDFAST_TOKEN: client.token };
  await machines.commandLine.ok(["admin", "replication", "1", "--yes"], { environment });
  const check = await upload(client);
  const { status } = await untilShown(
    client,
    "the replicas",
    (overview) =>
      isHealthy(three, overview) && (overview.status?.nodes ?? []).some(({ chunkCount }) => chunkCount > 0n),
  );
  const number = Number(status?.nodes.find(({ chunkCount }) => chunkCount > 0n)?.name.slice(1));
  const oldPath = await loseVolume(machines, number);
  machines.start(number);
  await machines.untilPrinted(number, ready);
  await untilShown(
    client,
    "missing chunks",
    (overview) => (overview.status?.chunks?.missing ?? 0n) > 0n && overview.status?.nodes.length === 4,
  );

  const old = machines.start(5, { HOLDFAST_DATA: oldPath });
  expect(await old.exited).toBe(2);
  await untilShown(client, "the rescued chunks", (overview) => isHealthy(three, overview));
  await check(client.origin);
});

test(
  "a cluster that was created without seeds adopts them, and its first machine is replaced",
  { timeout },
  async () => {
    const machines = await prepareSeededMachines(3);
    machines.start(1, {
      HOLDFAST_SEEDS: "",
      HOLDFAST_JOIN_SECRET_FILE: "",
      HOLDFAST_CHUNKSERVERS: "2",
      HOLDFAST_MASTERS: "1",
    });
    await machines.untilPrinted(1, ready);
    const client = await signIn(machines.origin(1));
    const check = await upload(client);
    await machines.kill(1);
    for (const number of [1, 2, 3]) machines.start(number);
    await untilShown(client, "three machines", ({ tolerance }) => tolerance?.canLoseAny === true);
    await loseVolume(machines, 1);
    machines.start(1);
    await untilShown(client, "a new m1", (overview) => isComplete(three, overview));
    await check(client.origin);
  },
);
