import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { Machine } from "../../../tests/harness/src/machine.ts";

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "holdfast-gateway-"));
});
afterAll(async () => rm(directory, { recursive: true }));

function run(parameters: readonly string[], environment: Record<string, string> = {}): Machine {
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
  // Settings in the developer's own environment must not reach the gateway.
  const removed = Object.keys(process.env).filter((name) => /^(DFS|HOLDFAST)_/.test(name));
  const program = {
    command: [process.execPath, ...all],
    environment: { ...Object.fromEntries(removed.map((name) => [name, undefined])), ...environment },
  };
  const gateway = new Machine({ name: "gateway", dataPath: directory, plan: () => program });
  onTestFinished(() => gateway.destroy());
  return gateway.start();
}

async function origin(gateway: Machine): Promise<string> {
  await gateway.untilPrinted("gateway.listening");
  return `http://${/"gateway\.listening".*"address":"([^"]+)"/.exec(gateway.output())?.[1]}`;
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
  expect(await gateway.stop()).toBe(0);
});

test("a malformed accounts file prevents startup and reports all errors, without revealing secrets", async () => {
  const store = join(directory, "user_store.json");
  await writeFile(
    store,
    JSON.stringify({ version: 1, users: [{ email: "x", passwordHash: "hunter2" }, { email: "a@b" }] }),
  );
  const gateway = run(["--port", "0"], { DFS_USER_STORE: store });
  expect(await gateway.exited).toBe(2);
  expect(gateway.output()).toContain("users[0].email must be an e-mail address");
  expect(gateway.output()).toContain("users[1].passwordHash must be an argon2id hash");
  expect(gateway.output()).not.toContain("hunter2");
});

test("an incomplete default user or a weak password prevents startup", async () => {
  const half = run(["--port", "0"], { DFS_DEFAULT_USER_EMAIL: "ada@example.org" });
  expect(await half.exited).toBe(2);
  expect(half.output()).toContain("or neither");
  const passwordFile = join(directory, "password");
  await writeFile(passwordFile, "short\n");
  const filed = run(["--port", "0"], {
    DFS_DEFAULT_USER_EMAIL: "ada@example.org",
    DFS_DEFAULT_USER_PASSWORD_FILE: passwordFile,
  });
  expect(await filed.exited).toBe(2);
  expect(filed.output()).toContain("at least 8 characters");
  const weak = run(["--port", "0"], { DFS_DEFAULT_USER_EMAIL: "ada@example.org", DFS_DEFAULT_USER_PASSWORD: "short" });
  expect(await weak.exited).toBe(2);
  expect(weak.output()).toContain("at least 8 characters");
});

test("a port in use is reported", async () => {
  const other = createServer().listen(0, "127.0.0.1");
  await once(other, "listening");
  const { port } = other.address() as AddressInfo;
  const gateway = run(["--port", String(port)]);
  expect(await gateway.exited).toBe(1);
  expect(gateway.output()).toContain(`cannot listen on 127.0.0.1:${port}`);
  other.close();
});
