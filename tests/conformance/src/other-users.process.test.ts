import { execFile } from "node:child_process";
import { chmod, copyFile, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { type LocalMachine, separateProcesses, signIn, startLocalCluster, testUser } from "@holdfast/tests-harness";
import { afterEach, describe, expect, it } from "vitest";

const root = path.resolve(import.meta.dirname, "../../..");
const nobody = 65_534;
const canBeNobody = process.getuid?.() === 0 && process.platform === "linux";
if (!canBeNobody) console.log("skipped: what other users of the machine can do (needs root, to become one)");

const shape = ["--masters", "1", "--chunkservers", "2", "--replication", "2"];
const cleanups: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

interface Service {
  readonly name: string;
  readonly methods: readonly string[];
}

/**
 * Reads all services from the proto files, so that new ones are included. The gateway's services have their own tests.
 */
async function innerServices(): Promise<readonly Service[]> {
  const services: Service[] = [];
  const folder = path.join(root, "proto");
  for (const file of await readdir(folder, { recursive: true })) {
    // Gateways serve these to people, over HTTP.
    if (
      !file.endsWith(".proto") ||
      /^holdfast.(audit|drive|sharing|devices|directory|extraction|imports|jobs|office|offsite|rewind|webhooks)\b/.test(
        file,
      )
    )
      continue;
    const text = await readFile(path.join(folder, file), "utf8");
    const [, packageName = ""] = /^package ([\w.]+);/m.exec(text) ?? [];
    for (const [, name = "", body = ""] of text.matchAll(/^service (\w+) \{(.*?)^\}/gms)) {
      const methods = [...body.matchAll(/^ {2}rpc (\w+)/gm)].map(([, method = ""]) => method);
      services.push({ name: `${packageName}.${name}`, methods });
    }
  }
  return services;
}

interface Findings {
  readonly uid: number;
  readonly services: readonly { address: string; path: string; secured: string; inTheClear: string }[];
  readonly readableFiles: readonly string[];
  /** Texts that every user can read: metrics and flags. */
  readonly told: readonly string[];
}

/** Runs `other-user-probe.mjs` as an unprivileged user. */
async function probe(wanted: object): Promise<Findings> {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-nobody-"));
  cleanups.push(() => rm(folder, { recursive: true }));
  const [node, script, question] = ["node", "probe.mjs", "question.json"].map((name) => path.join(folder, name));
  await copyFile(process.execPath, node ?? "");
  await copyFile(path.join(import.meta.dirname, "other-user-probe.mjs"), script ?? "");
  await writeFile(question ?? "", JSON.stringify(wanted));
  for (const file of [folder, node, script, question]) await chmod(file ?? "", 0o755);
  const { stdout } = await promisify(execFile)(node ?? "", [script ?? "", question ?? ""], {
    uid: nobody,
    gid: nobody,
    cwd: folder,
    env: {},
    maxBuffer: 64 * 1024 * 1024,
  });
  return JSON.parse(stdout) as Findings;
}

async function processesOf({ dataPath }: LocalMachine): Promise<readonly number[]> {
  const names = (await readdir(path.join(dataPath, "run"))).filter((name) => name.endsWith(".pid"));
  return Promise.all(names.map(async (name) => Number(await readFile(path.join(dataPath, "run", name), "utf8"))));
}

async function investigate(cluster: LocalMachine): Promise<Findings> {
  const ports = JSON.parse(await readFile(path.join(cluster.dataPath, "run", "ports.json"), "utf8")) as object;
  const addresses = Object.entries(ports).map(([name, port]) => ({ name, address: `127.0.0.1:${port}` }));
  const paths = (await innerServices()).flatMap(({ name, methods }) => methods.map((method) => `/${name}/${method}`));
  const [healthPorts, grpcPorts] = [true, false].map((isHealth) =>
    addresses.filter(({ name }) => name.endsWith("-health") === isHealth),
  );
  const files = await readdir(cluster.dataPath, { recursive: true });
  return probe({
    services: (grpcPorts ?? []).flatMap(({ address }) => paths.map((method) => ({ address, path: method }))),
    pages: (healthPorts ?? []).map(({ address }) => `http://${address}/metrics`),
    files: [cluster.dataPath, ...files.map((file) => path.join(cluster.dataPath, file))],
    pids: await processesOf(cluster),
  });
}

/** gRPC status codes. */
const [ok, unimplemented, unauthenticated] = ["0", "12", "16"];

async function expectNothingGivenAway(cluster: LocalMachine): Promise<void> {
  const found = await investigate(cluster);
  expect(found.uid).toBe(nobody);
  expect(found.readableFiles).toEqual([]);
  expect(found.services.filter(({ secured, inTheClear }) => [secured, inTheClear].includes(ok ?? ""))).toEqual([]);
  // Without encryption there is no answer at all.
  expect(found.services.filter(({ inTheClear }) => /^\d+$/.test(inTheClear))).toEqual([]);
  for (const { name, methods } of await innerServices()) {
    // This service accepts calls without a certificate and checks other credentials.
    if (name === "holdfast.master.v1.JoinService") continue;
    for (const method of methods) {
      const answers = found.services.filter((each) => each.path === `/${name}/${method}`).map((each) => each.secured);
      const isServedByAll = name === "holdfast.rpc.v1.MultiplexService";
      const expected = isServedByAll ? [unauthenticated] : [unimplemented, unauthenticated];
      expect(new Set(answers), `${name}/${method}`).toEqual(new Set(expected));
    }
  }
  const joinSecret = (await readFile(path.join(cluster.dataPath, "join.secret"), "utf8")).trim();
  const supervisorSecret = (await readFile(path.join(cluster.dataPath, "run/supervisor.secret"), "utf8")).trim();
  for (const secret of [testUser.password, testUser.email, "diary", joinSecret, supervisorSecret])
    expect(found.told.filter((text) => text.includes(secret))).toEqual([]);
}

describe.skipIf(!canBeNobody)("another user of the machine", () => {
  it("is refused by every service of every process, reads no file and no environment, and sees no secrets", async () => {
    const cluster = await startLocalCluster({ flags: [...shape, ...separateProcesses] });
    cleanups.push(() => cluster.destroy());
    const client = await signIn(cluster.origin);
    expect((await client.put("diary.txt", Buffer.alloc(5_000_000, "dear diary "))).status).toBe(201);
    await expectNothingGivenAway(cluster);
    // This test passes the password in the supervisor's environment; the launcher does not (npm-start.process.test.ts).
    for (const name of ["master-1", "node-1", "gateway-1"])
      expect(await readFile(`/proc/${await cluster.pidOf(name)}/environ`, "utf8")).not.toContain(testUser.password);
  });

  it("gets nothing from one process either, not even after the upgrade of an old cluster without certificates", async () => {
    const dataPath = await mkdtemp(path.join(tmpdir(), "holdfast-open-"));
    cleanups.push(() => rm(dataPath, { recursive: true, force: true }));
    const before = await startLocalCluster({ flags: shape, dataPath });
    const bytes = Buffer.alloc(5_000_000, "dear diary ");
    expect((await (await signIn(before.origin)).put("diary.txt", bytes)).status).toBe(201);
    expect(await before.stop()).toBe(0);
    // Recreate the data folder of an early release, which had no certificates and let every user read its files.
    const names = await readdir(dataPath, { recursive: true });
    for (const name of names) {
      const file = path.join(dataPath, name);
      if (/(^|\/)(authority\.(pem|crt)|certificate\.pem)$/.test(name)) await rm(file);
      else await chmod(file, (await stat(file)).isDirectory() ? 0o755 : 0o644);
    }
    await chmod(dataPath, 0o755);

    const after = await startLocalCluster({ flags: shape, dataPath });
    cleanups.push(() => after.stop());
    const client = await signIn(after.origin);
    const { entries } = await client.drive.listFolder({});
    const back = await client.get(entries[0]?.entryId ?? 0n);
    expect(Buffer.from(await back.arrayBuffer()).equals(bytes)).toBe(true);
    await expectNothingGivenAway(after);
  });
});
