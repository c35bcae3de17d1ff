import { execFileSync } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, type AddressInfo } from "node:net";
import path from "node:path";
import { pipeline } from "node:stream";
import { createServer } from "node:tls";
import { dayMs, handledElsewhere, mebibyte } from "@holdfast/base";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { openTarget } from "../src/node/open-target.ts";
import type { S3Access } from "../src/node/s3-access.ts";
import { requestAll } from "../src/request-all.ts";
import { targetContract } from "../src/target.contract.ts";
import type { Target } from "../src/target.ts";
import { backUp, create, open, randomChunks, restoreAll } from "../src/testing/sample-backups.ts";
import { administerGarage, hasServers, startGarage, startMinio, type S3Server } from "./s3-servers.ts";

if (!hasServers) console.log("skipped: off-site backups to MinIO and Garage (run .ci/install-s3-clients)");

function targetIn(bucket: string, access: S3Access): Target {
  const target = openTarget({ kind: "s3", bucket, prefix: `Büro & co (1+1)/${randomUUID()}` }, access);
  onTestFinished(() => target.close());
  return target;
}

/** Declares the tests that apply to every server, and returns a function that gives the running server. */
function testServer(start: () => Promise<S3Server>): () => S3Server {
  let server: S3Server;
  beforeAll(async () => {
    server = await start();
    await server.send("PUT", "/plain");
  });
  afterAll(() => server.stop());

  targetContract(() => targetIn("plain", server.access));

  it("lists more files than fit on one page", async () => {
    const target = targetIn("plain", server.access);
    const names = Array.from({ length: 1001 }, (_, number) => `runs/${number}`);
    await requestAll(names, (name) => target.put(name, []));
    expect((await target.list("runs")).map(({ name }) => name).sort()).toEqual(names.sort());
  });

  it("stores objects of full size", async () => {
    const target = targetIn("plain", server.access);
    const repository = await create(target, { objectBytes: undefined });
    const { id } = await backUp(repository, randomChunks(10, 4 * mebibyte));
    expect(await repository.verify({ depth: "full" })).toMatchObject({ readObjectCount: 2, problems: [] });
    expect(await restoreAll(target)).toEqual([id]);
  });

  it("explains a wrong secret, a missing bucket and a missing repository", async () => {
    await expect(create(targetIn("plain", { ...server.access, secretAccessKey: "wrong" }))).rejects.toMatchObject({
      kind: "denied",
    });
    await expect(create(targetIn("absent", server.access))).rejects.toThrow("The bucket does not exist");
    await expect(open(targetIn("plain", server.access))).rejects.toThrow("There is no off-site backup");
  });

  it("trusts a private certificate authority only if it is given", async () => {
    const request =
      "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -subj /CN=test -addext subjectAltName=IP:127.0.0.1";
    execFileSync("/usr/bin/openssl", request.split(" "), { cwd: server.folder, stdio: "pipe" });
    const [key = "", cert = ""] = ["key.pem", "cert.pem"].map((name) =>
      readFileSync(path.join(server.folder, name), "utf8"),
    );
    const port = Number(new URL(server.access.endpoint).port);
    const proxy = createServer({ key, cert }, (socket) =>
      pipeline(socket, connect(port, "127.0.0.1"), socket, handledElsewhere),
    );
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void proxy.close());
    const access = { ...server.access, endpoint: `https://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
    await expect(create(targetIn("plain", access))).rejects.toThrow("Its certificate is not trusted");
    await backUp(await create(targetIn("plain", { ...access, authorityPem: cert })), randomChunks(1, 2 * mebibyte));
  });
  return () => server;
}

/** Takes two snapshots and tries to prune the first, which the target must refuse. */
async function expectUnprunable(target: Target): Promise<void> {
  const repository = await create(target);
  const [first, second] = [await backUp(repository, randomChunks(4)), await backUp(repository, randomChunks(4))];
  const report = await repository.prune({ snapshotIds: [first.id] });
  expect(report).toMatchObject({ deletedSnapshotIds: [], deletedBytes: 0, obstacle: { kind: "deletionRefused" } });
  expect(await restoreAll(target)).toEqual([first.id, second.id]);
}

describe.runIf(hasServers)("MinIO", () => {
  const server = testServer(startMinio);
  const configure = (target: string, body: string) =>
    server().send("PUT", target, { body, headers: { "content-md5": createHash("md5").update(body).digest("base64") } });

  it("backs up to a bucket with Object Lock, and says that it is not pruned", async () => {
    await server().send("PUT", "/locked", { headers: { "x-amz-bucket-object-lock-enabled": "true" } });
    const rule = "<Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule>";
    await configure(
      "/locked?object-lock",
      `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>${rule}</ObjectLockConfiguration>`,
    );
    await expectUnprunable(targetIn("locked", server().access));
    expect(await server().send("GET", "/locked?versions")).not.toContain("<DeleteMarker>");
  });

  it("locks the older files that a snapshot needs for as long as the snapshot", async () => {
    await server().send("PUT", "/extended", { headers: { "x-amz-bucket-object-lock-enabled": "true" } });
    const lockFor = (days: number) =>
      configure(
        "/extended?object-lock",
        `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>${days}</Days></DefaultRetention></Rule></ObjectLockConfiguration>`,
      );
    const [target, chunks] = [targetIn("extended", server().access), randomChunks(8)];
    const repository = await create(target);
    await lockFor(1);
    await backUp(repository, chunks);
    await lockFor(30);
    await repository.extendLocks((await backUp(repository, chunks)).id);
    for (const { name } of [{ name: "config" }, ...(await target.list("keys")), ...(await target.list("objects"))])
      expect((await target.locks?.read(name))?.untilMs).toBeGreaterThan(Date.now() + 30 * dayMs);
  });

  it("frees the space of deleted files in a bucket with versioning", async () => {
    await server().send("PUT", "/versioned");
    await configure(
      "/versioned?versioning",
      "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>",
    );
    const target = targetIn("versioned", server().access);
    await target.put("config", [Uint8Array.of(1)]);
    const [, key = ""] = /<Key>(.*?)</.exec(await server().send("GET", "/versioned?encoding-type=url")) ?? [];
    // Copying a backup into the bucket again adds a second version.
    await server().send("PUT", `/versioned/${key.replaceAll("+", "%20")}`, { body: "1" });
    await target.delete("config");
    expect(await server().send("GET", "/versioned?versions")).not.toContain("<Key>");
  });

  it("backs up with temporary credentials that may not delete", async () => {
    const statement = {
      Effect: "Allow",
      Action: ["s3:ListBucket", "s3:GetObject", "s3:PutObject"],
      Resource: ["arn:aws:s3:::*"],
    };
    const policy = JSON.stringify({ Version: "2012-10-17", Statement: [statement] });
    const body = new URLSearchParams({ Action: "AssumeRole", Version: "2011-06-15", Policy: policy }).toString();
    const role = await server().send("POST", "/", {
      body,
      headers: { "content-type": "application/x-www-form-urlencoded" },
    });
    const [accessKeyId = "", secretAccessKey = "", sessionToken = ""] = [
      "AccessKeyId",
      "SecretAccessKey",
      "SessionToken",
    ].map((name) => new RegExp(`<${name}>(.*?)<`).exec(role)?.[1]);
    await expectUnprunable(targetIn("plain", { ...server().access, accessKeyId, secretAccessKey, sessionToken }));
  });
});

describe.runIf(hasServers)("Garage", () => {
  const server = testServer(startGarage);

  it("reports a bucket that has reached its quota as full, and a key without write access as denied", async () => {
    administerGarage(server(), "bucket create small");
    administerGarage(server(), "bucket allow --read --write --key test small");
    administerGarage(server(), "bucket set-quotas --max-size 3MiB small");
    const target = targetIn("small", server().access);
    const repository = await create(target);
    const { id } = await backUp(repository, randomChunks(4));
    await expect(backUp(repository, randomChunks(1, 4 * mebibyte))).rejects.toMatchObject({ kind: "noSpace" });
    administerGarage(server(), "bucket deny --write --key test small");
    await expect(backUp(repository, randomChunks(1))).rejects.toMatchObject({ kind: "denied" });
    expect(await restoreAll(target)).toEqual([id]);
  });
});
