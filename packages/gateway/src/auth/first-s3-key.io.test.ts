import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HoldfastError, must } from "@holdfast/base";
import { silentLogger } from "@holdfast/observability";
import { expect, onTestFinished, test, vi } from "vitest";
import { gatewaySettings } from "../config.ts";
import { Requester } from "../fs/requester.ts";
import { startHttpGateway } from "../testing/http-gateway.ts";
import { S3Client } from "../testing/s3-client.ts";
import { ada, createSimulatedGateway } from "../testing/simulated-gateway.ts";
import { applyFirstS3Key, type FirstS3Key } from "./first-s3-key.ts";
import { readFirstS3Key } from "./node/first-s3-key-settings.ts";

const minio = { MINIO_ROOT_USER: "minioadmin", MINIO_ROOT_PASSWORD: "minioadmin" };

function readKey(env: Readonly<Record<string, string>>): Promise<FirstS3Key | undefined> {
  const parsed = gatewaySettings.parse({ argv: ["--masters", "master-1:7000"], env });
  if (parsed.kind !== "values") throw new Error("The settings are not valid.");
  return readFirstS3Key(parsed.values, silentLogger);
}

test("the key and its buckets exist before the gateway is ready, and the first administrator takes them over", async () => {
  const s3Key = await readKey({ ...minio, MINIO_DEFAULT_BUCKETS: "uploads" });
  const simulated = createSimulatedGateway({ firstAccounts: { defaultUser: undefined, imported: [], s3Key } });
  const { gateway, settle, scope, setupTokens } = simulated;
  expect(await settle(gateway.readiness.hasStarted())).toBe(false);
  await simulated.untilReady();
  const key = must(await settle(gateway.s3Keys.find("minioadmin", undefined, scope())), "the key exists");
  expect(await settle(gateway.sessions.needsSetUp(scope()))).toBe(true);
  await expect(simulated.signIn({ email: key.caller.email, password: "minioadmin" })).rejects.toThrow();

  const request = { ...ada, token: setupTokens[0] ?? "", name: "", ip: "10.0.0.1", client: "test" };
  const { caller } = await settle(gateway.sessions.setUp(request, scope()));
  expect(caller).toMatchObject({ email: ada.email, isAdmin: true, userId: key.caller.userId });
  const buckets = await settle(gateway.files(caller, scope()).listBuckets());
  expect(buckets).toMatchObject([{ name: "uploads" }]);
  const requester = new Requester(gateway.masters, caller, scope());
  expect(await settle(requester.query("getAppData", { entryId: BigInt(buckets[0]?.entryId ?? 0) }))).toMatchObject({
    isOn: true,
  });
  const second = gateway.sessions.setUp({ ...request, email: "eve@example.org" }, scope());
  await expect(settle(second)).rejects.toMatchObject({ kind: "denied" });
});

test("a changed secret applies at every gateway, and neither an old nor a revoked one comes back", async () => {
  const first = { accessKeyId: "my/app:1", secretAccessKey: "first secret" };
  const outcomes: boolean[] = [];
  const s3Key: FirstS3Key = {
    ...first,
    isForNewCluster: true,
    buckets: [{ name: "minio", isPublic: false }],
    report: async ({ isWorking }) => void outcomes.push(isWorking),
  };
  const served = await startHttpGateway({ gateway: { firstAccounts: { defaultUser: ada, imported: [], s3Key } } });
  onTestFinished(() => served.stop());
  const { gateway, masters, caller, scope } = served;
  const origin = await served.serveS3({ isSecond: true });
  const restartWith = (secretAccessKey: string) =>
    applyFirstS3Key({ ...gateway, gatewayName: "gateway-1" }, { ...s3Key, secretAccessKey }, scope().signal);
  const outcomeOf = async (secretAccessKey: string) =>
    (await new S3Client(origin, { ...first, secretAccessKey }).send("GET", "/minio/health/live")).outcome;
  // A signed request reaches the bucket, and an unsigned one the health endpoint.
  expect(await outcomeOf("first secret")).toBe("404 NoSuchKey");
  const statusOf = async (path: string) => (await fetch(`${origin}/minio/health/${path}`, { method: "HEAD" })).status;
  const paths = ["live", "ready", "cluster", "cluster/read"];
  expect(await Promise.all([...paths, "cluster?maintenance=true"].map(statusOf))).toEqual([200, 200, 200, 200, 412]);

  await restartWith("second secret");
  await restartWith("first secret");
  await expect.poll(() => outcomeOf("first secret")).toBe("403 SignatureDoesNotMatch");
  expect(await outcomeOf("second secret")).toBe("404 NoSuchKey");
  const { tokenSha256 } = await gateway.s3Keys.encrypt(first, scope().signal);
  await new Requester(masters, caller, scope()).execute("endAppPassword", { tokenSha256 });
  await restartWith("second secret");
  await expect.poll(() => outcomeOf("second secret")).toBe("403 InvalidAccessKeyId");
  expect(outcomes).toEqual([true, true, true, false, false]);
});

test("a bucket with the policy download is public from its creation, but a restart does not publish it again", async () => {
  const warnings: string[] = [];
  const s3Key: FirstS3Key = {
    ...must(await readKey({ ...minio, MINIO_DEFAULT_BUCKETS: "uploads,assets:download" }), "the key is set"),
    report: async (outcome) => void warnings.push(...outcome.warnings),
  };
  const served = await startHttpGateway({ gateway: { firstAccounts: { defaultUser: ada, imported: [], s3Key } } });
  onTestFinished(() => served.stop());
  const origin = await served.serveS3();
  const restart = (newBuckets?: Set<string>) =>
    applyFirstS3Key({ ...served.gateway, gatewayName: "gateway-1" }, s3Key, served.scope().signal, newBuckets);
  const statuses = () =>
    Promise.all(["uploads", "assets", "assets/missing"].map(async (path) => (await fetch(`${origin}/${path}`)).status));
  await restart();
  expect([await statuses(), warnings]).toEqual([[403, 200, 404], []]);
  await new S3Client(origin, s3Key).send("DELETE", "/assets?policy");
  await restart();
  expect([await statuses(), warnings]).toEqual([[403, 403, 403], [expect.stringContaining("stays private")]]);

  // The first attempt of a start times out after it has created the bucket, and the second attempt publishes it.
  await new S3Client(origin, s3Key).send("DELETE", "/assets");
  const execute = served.masters.execute.bind(served.masters);
  const interrupted = vi
    .spyOn(served.masters, "execute")
    .mockImplementation((command, options) =>
      command.case === "setBucketPolicy"
        ? Promise.reject(new HoldfastError("deadline", "Too slow."))
        : execute(command, options),
    );
  const newBuckets = new Set<string>();
  await expect(restart(newBuckets)).rejects.toThrow("Too slow.");
  interrupted.mockRestore();
  await restart(newBuckets);
  expect(await statuses()).toEqual([403, 200, 404]);
});

test("with too few nodes for uploads, the cluster is live and readable but not ready", async () => {
  const { gateway, cluster, world, settle, untilReady } = createSimulatedGateway();
  await untilReady();
  for (const node of cluster.nodes.slice(1)) node.kill();
  await world.runFor(6000);
  const { readiness } = gateway;
  const answers = await settle(Promise.all([readiness.hasStarted(), readiness.canRead(), readiness.check()]));
  expect(answers).toMatchObject([true, true, { isReady: false }]);
});

test("Holdfast's settings take precedence over MinIO's, and warnings do not contain the secret", async () => {
  const folder = await mkdtemp(join(tmpdir(), "holdfast-first-key-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, "secret"), "password123\n");
  const key = await readKey({
    ...minio,
    HOLDFAST_FIRST_S3_KEY_ID: "app",
    HOLDFAST_FIRST_S3_SECRET_FILE: join(folder, "secret"),
    MINIO_DEFAULT_BUCKETS: "one,two:public; three:upload",
    HOLDFAST_RUN_DIRECTORY: folder,
  });
  const buckets = ["one", "two", "three"].map((name) => ({ name, isPublic: name === "two" }));
  expect(key).toMatchObject({ accessKeyId: "app", secretAccessKey: "password123", isForNewCluster: false, buckets });
  await key?.report({ isWorking: true, warnings: [] });
  const warnings = await readFile(join(folder, "start-warnings"), "utf8");
  expect(warnings).toMatch(
    /two does not accept uploads.*\n.*three does not.*\nHOLDFAST_FIRST_S3_SECRET is easy to guess/,
  );
  expect(warnings).not.toContain("password123");
});

test.each([
  [{ MINIO_ROOT_USER: "minioadmin" }, "Set both MINIO_ROOT_USER and MINIO_ROOT_PASSWORD"],
  [{ ...minio, MINIO_ROOT_USER: "a,b" }, "MINIO_ROOT_USER must have"],
  [{ ...minio, MINIO_ROOT_PASSWORD: "short" }, "MINIO_ROOT_PASSWORD must have"],
  [{ ...minio, MINIO_DEFAULT_BUCKETS: "Uploads" }, "not a bucket name"],
  [{ ...minio, MINIO_DEFAULT_BUCKETS: "uploads:read" }, "not a policy"],
  [{ HOLDFAST_FIRST_BUCKETS: "uploads" }, "requires --first-s3-key-id"],
])("the settings %j are refused", async (env, message) => {
  await expect(readKey(env)).rejects.toThrow(message);
});
