import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-node";
import { DeviceService } from "@holdfast/proto/devices/v1/devices";
import { SecurityService, SessionService } from "@holdfast/proto/drive/v1/drive";
import { TOTP } from "otpauth";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CommandLine } from "../../../../tests/harness/src/command-line.ts";
import { type LocalMachine, startLocalCluster, testUser } from "../../../../tests/harness/src/local-machine.ts";
import { S3Client, type S3Credentials } from "../testing/s3-client.ts";

let dataPath: string;
let cluster: LocalMachine;
/** The authenticator app of the only administrator. */
let app: TOTP;
let s3Key: S3Credentials;

const transport = () => createConnectTransport({ baseUrl: cluster.origin, httpVersion: "1.1" });
const sessions = () => createClient(SessionService, transport());
const signIn = (password: string = testUser.password) =>
  sessions().signIn({ email: testUser.email, password, channel: "cli" });

async function restart(...flags: string[]): Promise<void> {
  await cluster.stop();
  cluster = await startLocalCluster({ dataPath, flags: ["--small", ...flags] });
}

beforeAll(async () => {
  dataPath = await mkdtemp(path.join(tmpdir(), "holdfast-restarts-"));
  cluster = await startLocalCluster({
    dataPath,
    flags: ["--small", "--recover-account", "nobody@example.org"],
  });
  const options = { headers: { Authorization: `Bearer ${(await signIn()).token}` } };
  s3Key = await createClient(DeviceService, transport()).createS3Key({ name: "restic" }, options);
  const security = createClient(SecurityService, transport());
  const { secret } = await security.prepareAuthenticator({}, options);
  app = new TOTP({ secret });
  await security.setAuthenticator({ secret, code: app.generate() }, options);
});
afterAll(async () => {
  await cluster.stop();
  await rm(dataPath, { recursive: true });
});

test("an account that does not exist gets no recovery link", () => {
  expect(cluster.output()).toContain("There is no account with the e-mail address nobody@example.org");
});

test("an authenticator app and an S3 key still work after the encryption key is rotated and the old key is deleted", async () => {
  const log = (): Promise<string> => readFile(path.join(dataPath, "run/gateway-1.log"), "utf8");
  for (const count of [1, 2]) {
    await new CommandLine(path.join(dataPath, "run")).ok(["admin", "new-encryption-key", "--data", dataPath]);
    await restart();
    await expect.poll(async () => (await log()).match(/"resealedCount":1/g), { timeout: 20_000 }).toHaveLength(count);
  }
  const file = path.join(dataPath, "sealing.keys");
  await rm(`${file}.spare`);
  await writeFile(file, (await readFile(file, "utf8")).split("\n")[0] ?? "");
  await restart();
  const ticket = (await signIn()).secondStep?.ticket ?? "";
  const code = app.generate({ timestamp: Date.now() + 30_000 });
  expect((await sessions().continueSignIn({ ticket, code, way: "authenticator" })).account?.isAdmin).toBe(true);
  // Only a correctly signed request gets this response.
  expect((await new S3Client(cluster.s3Endpoint, s3Key).send("GET", "/b?session")).outcome).toBe("501 NotImplemented");
});

test("a recovery link changes nothing until it is used, and then gives access once without the authenticator app", async () => {
  await restart("--recover-account", testUser.email.toUpperCase());
  const [, token = ""] = /\/reset#(\S+)/.exec(cluster.output()) ?? [];
  expect((await signIn()).token).toBe("");
  const password = "a newer passphrase";
  await sessions().setPasswordByLink({ token, password });
  expect((await signIn(password)).account?.isAdmin).toBe(true);
  await expect(sessions().setPasswordByLink({ token, password })).rejects.toThrow("has already been used");
});
