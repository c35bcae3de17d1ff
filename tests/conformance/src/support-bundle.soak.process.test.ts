import { appendFile, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { ZipEntry } from "node:zlib";
import { GetObjectCommand, PutObjectCommand, S3Client } from "@aws-sdk/client-s3";
import {
  CommandLine,
  type EdgeClient,
  freePort,
  type LocalMachine,
  signIn,
  smallestCluster,
  startLocalCluster,
  testUser,
  waitFor,
} from "@holdfast/tests-harness";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";

/** Every private name and password in this test contains this word. */
const mark = "quokka";
const user = { email: `${mark}@${mark}.example`, password: `${mark} long password` };
const phone = "+4915112345678";

let folder: string;
let cluster: LocalMachine;
let admin: EdgeClient;
let secrets: readonly string[];
let bundleCount = 0;

beforeAll(async () => {
  folder = await mkdtemp(path.join(tmpdir(), `holdfast-${mark}-`));
  const sms = ["--sms-url", `http://127.0.0.1:9/${mark}?key=${mark}`, "--sms-body", `${mark} {to} {text}`];
  const mail = ["--smtp-host", "127.0.0.1", "--smtp-port", "9", "--mail-from", `${mark}@example.org`];
  const fileWith = async (name: string, text: string): Promise<string> => {
    await writeFile(path.join(folder, name), text, { mode: 0o600 });
    return path.join(folder, name);
  };
  const settings = [`smtp-user = ${mark}`, `smtp-password-file = ${await fileWith("smtp", `${mark}-smtp`)}`];
  const config = ["--config", await fileWith("holdfast.conf", `# ${mark}\n${settings.join("\n")}\n`)];
  const environment = {
    HOLDFAST_SEEDS: `127.0.0.1:${await freePort()}`,
    HOLDFAST_JOIN_SECRET_FILE: await fileWith("join", mark.repeat(8)),
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:9/${mark}`,
    OTEL_EXPORTER_OTLP_HEADERS: `Authorization=Bearer%20${mark}`,
    OTEL_RESOURCE_ATTRIBUTES: `owner=${mark}`,
  };
  const flags = [...smallestCluster, "--name", "cellar", ...sms, ...mail, ...config];
  const dataPath = path.join(folder, "data");
  // A machine with seeds does not create a cluster, so the first start has none.
  await (await startLocalCluster({ dataPath, flags })).stop();
  cluster = await startLocalCluster({ dataPath, flags, environment });
  admin = await signIn(cluster.origin);
  secrets = [mark, phone, testUser.email, testUser.password, admin.token, ...(await plant()), ...(await keysOnDisk())];
});
afterAll(async () => {
  await cluster.destroy();
  await rm(folder, { recursive: true, force: true });
});

/** Sends private data through every protocol, in requests that succeed and that fail. Returns the generated secrets. */
async function plant(): Promise<string[]> {
  await admin.admin.createUser({ ...user, phone });
  await admin.admin.inviteUser({ email: `invited.${mark}@example.org`, name: `Ann ${mark}`, pageUrl: cluster.origin });
  await admin.teams.createGroup({ name: `${mark} group` });
  await admin.teams.createTeamFolder({ name: `${mark} team`, managerName: user.email });
  const { joinToken } = await admin.admin.createJoinToken({ label: `${mark} label` });
  await expect(signIn(cluster.origin, { ...user, password: `wrong ${mark}` })).rejects.toThrow("password");
  const person = await signIn(cluster.origin, user);
  const upload = () => person.put(`${mark} diary.txt`, Buffer.from(mark));
  const entryId = BigInt(((await (await upload()).json()) as { entryId: string }).entryId);
  expect((await person.put(`${mark} diary.txt`, Buffer.from("other"))).status).toBe(409);
  await person.drive.createFolder({ parentId: person.rootId, name: `${mark}-bucket` });
  const { link } = await person.links.createLink({ entryId, password: `${mark} link password` });
  const { password } = await person.security.createAppPassword({ name: `${mark} phone` });

  const linkPath = new URL(link?.address ?? "", cluster.origin).pathname;
  const linkPaths = [linkPath, `${linkPath}/download`, `${path.dirname(linkPath)}/${mark}`];
  const davPaths = [`/dav/${mark}.txt`, `/dav/${mark}/missing/x`, `/remote.php/dav/files/${user.email}/${mark}.doc`];
  for (const secret of [password, mark])
    for (const place of [...linkPaths, ...davPaths, `/ocs/v2.php/${mark}`, `/api/v1/${mark}?${mark}`, `/${mark}`])
      for (const method of ["PUT", "GET", "PROPFIND"]) {
        const headers = {
          Authorization: `Basic ${btoa(`${user.email}:${secret}`)}`,
          "User-Agent": mark,
          "X-Request-Id": mark,
        };
        await (await fetch(cluster.origin + place, { method, headers })).arrayBuffer();
      }

  const { accessKeyId, secretAccessKey } = await person.devices.createS3Key({ name: `${mark} key` });
  const credentials = { accessKeyId, secretAccessKey };
  const s3 = new S3Client({ endpoint: cluster.s3Endpoint, region: "us-east-1", forcePathStyle: true, credentials });
  await s3.send(new PutObjectCommand({ Bucket: `${mark}-bucket`, Key: `${mark}/a`, Body: mark }));
  await expect(s3.send(new GetObjectCommand({ Bucket: mark, Key: mark }))).rejects.toThrow("bucket");
  s3.destroy();

  // These lines stand for a bug that logs private data, and for the output of a crash.
  const reason = `Error: EIO: i/o error, open '${mark}.pdf' for ${user.email} with ${password}`;
  const line = JSON.stringify({
    level: "error",
    event: "gateway.request_failed",
    reason,
    newField: mark,
    part: mark,
    counts: { [mark]: 1 },
  });
  await appendFile(path.join(cluster.dataPath, "run/gateway-1.log"), `${line}\nTypeError: ${person.token}\n`);
  return [joinToken, person.token, path.basename(linkPath), password, accessKeyId, secretAccessKey];
}

/** Returns the long strings in the machine's key files. */
async function keysOnDisk(): Promise<string[]> {
  const names = [...(await readdir(cluster.dataPath)), "run/supervisor.secret"].filter((name) =>
    /\.(secret|pem|keys?)$/.test(name),
  );
  const read = (name: string): Promise<string> => readFile(path.join(cluster.dataPath, name), "utf8");
  const { secret } = JSON.parse(await read("machine.json")) as { secret: string };
  return [secret, ...((await Promise.all(names.map(read))).join("\n").match(/[\w+/-]{40,}/g) ?? [])];
}

function run(words: readonly string[], token = admin.token, dataPath = path.join(folder, "nothing")) {
  const environment = { HOLDFAST_SERVER: cluster.origin, HOLDFAST_TOKEN: token, HOLDFAST_DATA: dataPath };
  return new CommandLine(folder).run(["admin", "support-bundle", ...words], { environment });
}

/** Creates a bundle, checks that it contains nothing private, and returns its files. */
async function bundle(words: readonly string[] = [], dataPath?: string): Promise<Record<string, string>> {
  const file = path.join(folder, `${++bundleCount}.zip`);
  const { code, stderr } = await run([file, ...words], admin.token, dataPath);
  expect(code, stderr).toBe(0);
  expect(stderr).not.toContain("Warning");
  const entries = [...ZipEntry.read(await readFile(file))];
  const files = Object.fromEntries(entries.map((entry) => [entry.name, entry.contentSync().toString()]));
  const lines = Object.entries(files).flatMap(([name, text]) => [name, ...text.split("\n")]);
  const isPrivate = (line: string) => secrets.some((secret) => line.toLowerCase().includes(secret.toLowerCase()));
  expect(lines.filter((line) => isPrivate(line) || line.includes("@"))).toEqual([]);
  return files;
}

test("a support bundle has the status, events, logs, metrics and settings, and nothing private", async () => {
  const files = await bundle();
  expect(JSON.parse(files["bundle.json"] ?? "")).toMatchObject({
    answeredNames: ["cellar"],
    notAnswering: [],
    missing: [],
  });
  expect(JSON.parse(files["status.json"] ?? "")).toMatchObject({ nodes: [{ name: "node-1" }] });
  expect(files["machines.json"]).toContain("Everything depends on one machine, cellar");
  expect(files["recent-changes.jsonl"]).toMatch(/"type":"FileCreated".*"actor":"user:\d+"/);
  expect(files["machines/cellar/logs/gateway-1.log"]).toContain("EIO: i/o error");
  expect(files["machines/cellar/logs/master-1.log"]).toContain('"event":"master.leading"');
  expect(files["machines/cellar/metrics/gateway-1.txt"]).toContain('route="WebDAV"');
  expect(files["machines/cellar/metrics/node-1.txt"]).toContain("holdfast_");
  expect(JSON.parse(files["machines/cellar/settings.json"] ?? "")).toMatchObject({ port: cluster.port, masters: 1 });
  const pseudonym = /"defaultUserEmail":"(.*?)"/.exec(files["machines/cellar/logs/gateway-1.log"] ?? "")?.[1];
  expect(files["cluster-events.jsonl"]).toContain(pseudonym);
});

test("only administrators get a bundle, even on the machine itself", async () => {
  const { token } = await signIn(cluster.origin, user);
  expect((await run([path.join(folder, "denied.zip")], token, cluster.dataPath)).code).toBe(5);
  expect(await readdir(folder)).not.toContain("denied.zip");
});

// This test needs a longer timeout, because each of its three commands waits 30 seconds for machines that are dead.
test("a bundle has the logs of every machine that answers, and of this machine alone without a leader", async () => {
  const join = async (name: string): Promise<LocalMachine> => {
    const { joinToken } = await admin.admin.createJoinToken({ givesKeys: true });
    const flags = ["--small", "--name", name, "--master", "yes", "--gateway", "yes"];
    const machine = await startLocalCluster({ flags, environment: { HOLDFAST_JOIN: joinToken } });
    onTestFinished(() => machine.destroy());
    return machine;
  };
  const [attic, shed] = [await join("attic"), await join("shed")];
  await waitFor("three voters", async () => {
    const { status } = await admin.admin.getStatus({});
    return status?.masters.filter(({ isLearner, appliedIndex }) => !isLearner && appliedIndex > 0n).length === 3;
  });
  await shed.kill();
  const files = await bundle();
  const summary = { answeredNames: ["attic", "cellar"], notAnswering: [{ name: "shed" }] };
  const { answeredNames, notAnswering } = JSON.parse(files["bundle.json"] ?? "") as typeof summary;
  expect({ answeredNames: answeredNames.toSorted(), notAnswering }).toMatchObject(summary);
  expect(files["machines/attic/logs/node-1.log"]).toContain("chunkserver.joined");

  await attic.kill();
  await waitFor("the leader to step down", async () => !(await fetch(`${cluster.origin}/readyz`)).ok);
  const alone = await bundle([], cluster.dataPath);
  expect(alone["bundle.json"]).toContain("The cluster did not answer");
  expect(alone["machines/local/logs/master-1.log"]).toContain("master.not_leading");
  expect(alone["machines/local/metrics/master-1.txt"]).toContain("holdfast_");
  expect((await run([path.join(folder, "nothing.zip")])).code).toBe(7);
}, 600_000);

test("--data works on a stopped machine, and refuses other folders", async () => {
  await cluster.stop();
  const files = await bundle(["--data", cluster.dataPath]);
  expect(files["machines/local/logs/gateway-1.log"]).toContain(`"port":${cluster.port}`);
  expect((await run([path.join(folder, "wrong.zip"), "--data", folder])).code).toBe(3);
});
