import { SecurityService } from "@holdfast/proto/drive/v1/drive";
import { afterAll, expect, test, vi } from "vitest";
import { clientOf } from "../../../../gateway/src/testing/connect-clients.ts";
import { ada, startHttpGateway } from "../../../../gateway/src/testing/http-gateway.ts";
import type { Command } from "../../command.ts";
import { recordedContext } from "../../testing/recorded-context.ts";
import { warningsDismiss, warningsLs, warningsRewind } from "./warnings.ts";

const cluster = await startHttpGateway();
afterAll(async () => {
  vi.unstubAllEnvs();
  await cluster.stop();
});

async function run(command: Command, ...words: string[]) {
  const context = recordedContext();
  await command.run(words, context);
  return context.documents;
}

test("an app password cannot answer its warning, and its owner disconnects it and rewinds", async () => {
  const token = cluster.bearer.Authorization.slice("Bearer ".length);
  const { password } = await clientOf(cluster, SecurityService, token).createAppPassword({ name: "Laptop" });
  const headers = { Authorization: `Basic ${btoa(`${ada.email}:${password}`)}`, "X-OC-Mtime": "1700000000" };
  const send = (name: string, request: RequestInit = {}) =>
    fetch(`${cluster.origin}/remote.php/webdav/${name}`, { headers, ...request });
  const entryId = await cluster.store("0", Buffer.from("first"));
  for (const body of ["good", "encrypted"]) {
    for (let number = 0; number <= 20; number++) await send(String(number), { method: "PUT", body });
    await cluster.advanceDate(10_000);
  }

  vi.stubEnv("HOLDFAST_SERVER", cluster.origin);
  vi.stubEnv("HOLDFAST_TOKEN", password);
  await expect.poll(() => run(warningsLs)).toMatchObject([{ warnings: [{ device: "Laptop", fileCount: 20 }] }]);
  await expect(run(warningsDismiss, "1", "--mute")).rejects.toMatchObject({ kind: "denied" });

  vi.stubEnv("HOLDFAST_TOKEN", token);
  await run(warningsRewind, "1", "--disconnect");
  expect([(await send("0")).status, await (await cluster.get(entryId)).text()]).toEqual([401, "good"]);
  expect(await run(warningsLs)).toEqual([{ warnings: [] }]);
});
