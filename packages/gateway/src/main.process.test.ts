import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "holdfast-gateway-"));
});
afterAll(async () => rm(directory, { recursive: true }));

interface Run {
  readonly child: ChildProcess;
  readonly output: () => string;
  readonly exit: Promise<number | null>;
}

function run(parameters: readonly string[], environment: Record<string, string> = {}): Run {
  const main = join(import.meta.dirname, "main.ts");
  // Nothing listens on port 9, as if all masters were down.
  const all = [
    main,
    "--trusted-network",
    "--masters",
    "127.0.0.1:9",
    "--host",
    "127.0.0.1",
    "--run-directory",
    directory,
    ...parameters,
  ];
  // The `NODE_` variables are passed on, because they select the bundle and the compile cache.
  const inherited = Object.entries(process.env).filter(([name]) => /^(PATH$|NODE_)/.test(name));
  const child = spawn(process.execPath, all, { env: { ...Object.fromEntries(inherited), ...environment } });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (bytes: Buffer) => (output += bytes.toString()));
  return { child, output: () => output, exit: once(child, "close").then(([code]) => code as number | null) };
}

async function origin({ output, child }: Run): Promise<string> {
  for (;;) {
    const address = /"gateway\.listening".*"address":"([^"]+)"/.exec(output())?.[1];
    if (address !== undefined) return `http://${address}`;
    if (child.exitCode !== null) throw new Error(`the gateway ended: ${output()}`);
    await once(child.stderr ?? child, "data");
  }
}

test("without masters, the gateway runs but is not ready, gives the reason, and stops cleanly", async () => {
  const gateway = run(["--port", "0"]);
  const at = await origin(gateway);
  expect((await fetch(`${at}/healthz`)).status).toBe(200);
  const ready = await fetch(`${at}/readyz`);
  expect({ status: ready.status, text: await ready.text() }).toMatchObject({
    status: 503,
    text: expect.stringContaining("No leader has answered"),
  });
  gateway.child.kill("SIGTERM");
  expect(await gateway.exit).toBe(0);
});

test("a malformed accounts file prevents startup and reports all errors, without revealing secrets", async () => {
  const store = join(directory, "user_store.json");
  await writeFile(
    store,
    JSON.stringify({ version: 1, users: [{ email: "x", passwordHash: "hunter2" }, { email: "a@b" }] }),
  );
  const gateway = run(["--port", "0"], { DFS_USER_STORE: store });
  expect(await gateway.exit).toBe(2);
  expect(gateway.output()).toContain("users[0].email must be an e-mail address");
  expect(gateway.output()).toContain("users[1].passwordHash must be an argon2id hash");
  expect(gateway.output()).not.toContain("hunter2");
});

test("an incomplete default user or a weak password prevents startup", async () => {
  const half = run(["--port", "0"], { DFS_DEFAULT_USER_EMAIL: "ada@example.org" });
  expect(await half.exit).toBe(2);
  expect(half.output()).toContain("or neither");
  const passwordFile = join(directory, "password");
  await writeFile(passwordFile, "short\n");
  const filed = run(["--port", "0"], {
    DFS_DEFAULT_USER_EMAIL: "ada@example.org",
    DFS_DEFAULT_USER_PASSWORD_FILE: passwordFile,
  });
  expect(await filed.exit).toBe(2);
  expect(filed.output()).toContain("at least 8 characters");
  const weak = run(["--port", "0"], { DFS_DEFAULT_USER_EMAIL: "ada@example.org", DFS_DEFAULT_USER_PASSWORD: "short" });
  expect(await weak.exit).toBe(2);
  expect(weak.output()).toContain("at least 8 characters");
});

test("a port in use is reported", async () => {
  const other = createServer().listen(0, "127.0.0.1");
  await once(other, "listening");
  const { port } = other.address() as AddressInfo;
  const gateway = run(["--port", String(port)]);
  expect(await gateway.exit).toBe(1);
  expect(gateway.output()).toContain(`cannot listen on 127.0.0.1:${port}`);
  other.close();
});
