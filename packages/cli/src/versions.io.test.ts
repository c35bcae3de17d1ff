import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { clientHeader } from "@holdfast/base";
import { afterAll, expect, test, vi } from "vitest";
import { startHttpGateway } from "../../gateway/src/testing/http-gateway.ts";
import { sync } from "./commands/sync/sync.ts";
import { headersOf } from "./profile.ts";
import { startCountingProxy } from "./testing/counting-proxy.ts";
import { recordedContext } from "./testing/recorded-context.ts";

const cluster = await startHttpGateway();
const proxy = await startCountingProxy(cluster.origin);
const directory = mkdtempSync(path.join(tmpdir(), "holdfast-versions-"));
vi.stubEnv("HOLDFAST_SERVER", proxy.origin);
vi.stubEnv("HOLDFAST_TOKEN", cluster.bearer.Authorization.slice("Bearer ".length));
vi.stubEnv("XDG_CONFIG_HOME", directory);
afterAll(async () => {
  vi.unstubAllEnvs();
  proxy.stop();
  await cluster.stop();
  rmSync(directory, { recursive: true });
});

test("a client that is too old for its server gets the command that upgrades it", async () => {
  const signInAs = async (client = ""): Promise<string> => {
    const init = {
      method: "POST",
      body: "{}",
      headers: { "Content-Type": "application/json", [clientHeader]: client },
    };
    return (await fetch(`${cluster.origin}/holdfast.drive.v1.SessionService/SignIn`, init)).text();
  };
  const own = headersOf({})[clientHeader];
  expect(await signInAs(own)).not.toContain("too old");
  expect(await signInAs(own?.replace(/^\d+/, "1"))).toContain(
    `This client is too old for the server. To upgrade it, run: curl -fsSL ${cluster.origin}/install.sh | sh`,
  );
  expect(await signInAs("1 win32")).toContain(`irm ${cluster.origin}/install.ps1 | iex`);
});

test.each([404, 405])("a server that answers a method with status %i is called too old", async (status) => {
  proxy.intercept = () => status;
  await expect(sync.run([path.join(directory, "synced"), "/", "--once"], recordedContext())).rejects.toThrow(
    "The server is too old",
  );
});
