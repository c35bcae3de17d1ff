import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { copyFile, cp, mkdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { repository, runCommand, testUser, waitFor } from "@holdfast/tests-harness";
import { ensurePageBuilt } from "../../../../packages/supervisor/src/page-build.ts";
import type { Site } from "./site.ts";
import type { Experience } from "./users.ts";

export async function buildThreeMachines(site: Site): Promise<Experience> {
  const { cellar, attic, slip, laptop } = site.hosts;
  cellar.environment = {
    ...cellar.environment,
    DFS_DEFAULT_USER_EMAIL: testUser.email,
    DFS_DEFAULT_USER_PASSWORD: testUser.password,
  };
  await cellar.start(
    site.line(
      "holdfast start --name cellar --advertise-host 192.168.1.10 --host 0.0.0.0 --base-port 7300 --masters 1 --chunkservers 1 --preset production",
      // Use the demo preset, because with the production preset a repair would start only after ten minutes.
      { "192.168.1.10": cellar.address, production: "demo" },
    ),
  );
  await site.signIn(cellar);
  await site.users.write(9_000_000);
  await site.untilProblem("backup_key");
  await copyFile(cellar.path("data/backup.key"), laptop.path("holdfast.key"));
  await rm(cellar.path("data/backup.key"));
  return site.users.during(async () => {
    await site.join(attic);
    await site.until("a standby", ({ machines }) => machines[1]?.masterRole === "standby");
    await site.join(slip);
    await site.untilAnyCanFail();
    await site.admin("holdfast admin machine ls");
  });
}

export async function changeMasters(site: Site): Promise<Experience> {
  const { loft, shelf } = site.hosts;
  const take = (name: string) => site.admin("holdfast admin machine set slip --master no", { slip: name });
  const give = (name: string) =>
    site.admin("holdfast admin machine set slip --master yes --gateway yes", { slip: name });
  const untilVoters = (count: number) =>
    site.until(
      `${count} voters`,
      ({ machines }) => machines.filter(({ masterRole }) => ["leader", "master"].includes(masterRole)).length === count,
    );
  const seen = await site.users.during(async () => {
    for (const host of [loft, shelf]) await site.join(host);
    for (const name of ["loft", "shelf"]) await give(name);
    await untilVoters(5);
    for (const name of ["cellar", "attic", "slip", "loft"]) await take(name);
    await untilVoters(1);
    for (const name of ["cellar", "attic", "slip"]) await give(name);
    await take("shelf");
    await untilVoters(3);
  });
  for (const host of [loft, shelf]) {
    await site.untilAnyCanFail();
    await site.admin("holdfast admin machine rm slip --force --yes", { slip: host.name });
    await site.until(`${host.name} to hear of its removal`, () =>
      host.server.output().includes("removed this machine"),
    );
    await host.server.stop();
  }
  await site.untilAnyCanFail();
  return seen;
}

export function moveOneAddress(site: Site): Promise<Experience> {
  const { attic } = site.hosts;
  return site.users.during(async () => {
    await attic.server.stop();
    await attic.takeNewAddress();
    await site.restart(attic);
    await site.untilAnyCanFail();
  });
}

export async function moveAllAddresses(site: Site): Promise<undefined> {
  const moves: string[] = [];
  for (const host of site.servers) {
    const { address } = host;
    await host.server.stop();
    await host.takeNewAddress();
    moves.push(`${address}=${host.address}`);
  }
  const example = "192.168.1.10=192.168.1.20,192.168.1.12=192.168.1.22";
  const line = site.line(`holdfast join --moved ${example}`, { [example]: `${moves.join()} --host 0.0.0.0` });
  await Promise.all(site.servers.map((host) => host.start(line)));
  await site.signIn(site.hosts.cellar);
  await site.untilAnyCanFail();
}

export function fillDisk(site: Site): Promise<Experience> {
  const { slip } = site.hosts;
  return site.users.during(async () => {
    await slip.disk.fill();
    await site.untilProblem("disk_filling");
    assert.match(await site.admin("holdfast admin health --strict", {}, 12), /The disk of slip/);
    await site.users.goOn();
    await slip.disk.free();
    await site.untilAnyCanFail();
  });
}

export function endCertificate(site: Site): Promise<Experience> {
  const { slip } = site.hosts;
  const issue = (when: string) =>
    runCommand([
      "faketime",
      when,
      "openssl",
      ..."req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=slip".split(" "),
      "-keyout",
      slip.path("key.pem"),
      "-out",
      slip.path("site.pem"),
    ]);
  return site.users.during(async () => {
    await slip.server.stop();
    await issue("90 days ago 30 seconds");
    await site.restart(slip, "--gateway yes --tls-certificate site.pem --tls-key key.pem");
    await site.until("its end", ({ problems }) =>
      problems.some(({ title }) => title === "The certificate of slip has expired"),
    );
    await issue("now");
    await site.until("the new one", ({ problems }) => problems.every(({ kind }) => kind !== "certificate_ending"));
    await slip.server.stop();
    await site.restart(slip);
    await site.untilAnyCanFail();
  });
}

/**
 * The edits that turn a copy of this checkout into Holdfast version 99, which has a new feature level and a new data
 * format.
 */
const changesOfNextVersion = [
  ["package.json", /(?<="version": ")\d+/, "99"],
  ["packages/base/src/feature-levels.ts", /(?<=featureLevels = \{)/, " next: 99,"],
  ["packages/catalogue/src/format/data-format.ts", /(?<=formatsOfLevels: .* = \{)/, " next: 99,"],
  ["packages/base/src/formats/data-format.ts", /(?<=dataFormat = )\d+/, "99"],
] as const;

export async function upgrade(site: Site): Promise<Experience> {
  const next = site.hosts.laptop.path("next");
  await mkdir(next);
  const topFiles = globSync(["tsconfig*.json", "*.md"], { cwd: repository });
  for (const name of ["packages", "docs", "compose", "package.json", "pnpm-lock.yaml", ...topFiles])
    await cp(`${repository}/${name}`, `${next}/${name}`, { recursive: true, verbatimSymlinks: true });
  await symlink(`${repository}/node_modules`, `${next}/node_modules`);
  for (const [name, place, text] of changesOfNextVersion) {
    const before = await readFile(`${next}/${name}`, "utf8");
    assert.match(before, place);
    await writeFile(`${next}/${name}`, before.replace(place, text));
  }
  // Otherwise the first machine would build the web app, which can take longer than the test waits for it to start.
  await ensurePageBuilt(next, process.execPath, () => undefined);
  return site.users.during(async () => {
    for (const host of site.servers) {
      await host.server.stop();
      host.checkout = next;
      assert.match((await host.run(site.line("holdfast --version"))).stdout, /^holdfast 99\./);
      await site.restart(host);
      if (host === site.servers[0]) await site.untilProblem("versions_mixed");
      await site.untilAnyCanFail();
    }
    const { cellar } = site.hosts;
    // A downgrade is possible until the leader has raised the feature level.
    await waitFor("the data format of the next version", async () => {
      const files = globSync(cellar.path("data/master-*/projections.current"));
      return (await Promise.all(files.map((file) => readFile(file, "utf8")))).join().includes(" format 99 ");
    });
    await cellar.server.stop();
    cellar.checkout = repository;
    assert.match((await cellar.run("holdfast join", 1)).output, /written by a newer version/);
    cellar.checkout = next;
    await site.restart(cellar);
    await site.untilAnyCanFail();
  });
}

/**
 * Uses `promtool` to check the metrics of the cluster and of each role, and the documented Prometheus configuration.
 */
export async function monitor(site: Site): Promise<undefined> {
  const { attic, laptop } = site.hosts;
  const token = await site.admin("holdfast admin metrics-token");
  const ask = (path: string, bearer: string) =>
    fetch(`http://${attic.address}:8080${path}`, { headers: { Authorization: `Bearer ${bearer}` } });
  assert.equal((await ask("/api/v1/metrics", `${token}0`)).status, 401);
  assert.equal((await ask("/api/v1/metrics/token", token)).status, 401);
  const ofCluster = await (await ask("/api/v1/metrics", token)).text();
  assert.match(ofCluster, /^holdfast_machine_up\{machine="slip"\} 1$/m);
  const texts = [ofCluster, await (await ask("/metrics", "")).text()];
  for (const host of site.servers) texts.push(...(await host.readInnerMetrics()));
  for (const text of texts) await runCommand(["promtool", "check", "metrics"], text);
  await cp(`${repository}/docs/administration/monitoring`, laptop.disk.path, { recursive: true });
  await writeFile(laptop.path("holdfast.token"), token);
  await runCommand(["promtool", "check", "config", laptop.path("prometheus.yml")]);
  assert.match(await site.admin("holdfast admin events --cluster"), /Machine slip joined/);
  assert.doesNotMatch(await site.admin("holdfast admin events --machine attic --kind failure"), /joined/);
  assert.match(await site.admin("holdfast admin jobs"), /No jobs are running|LAST ERROR/);
  // This job does not exist, so the exit code is 3.
  await site.admin("holdfast admin jobs cancel extraction-12", {}, 3);
  assert.match(await site.admin("holdfast service install --print"), /^UMask=0077$/m);
}
