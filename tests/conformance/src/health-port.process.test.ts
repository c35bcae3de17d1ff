/** The soak part `rolling` restarts three machines under load (tests/chaos/src/rolling.soak.network.test.ts). */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { request, type IncomingMessage } from "node:http";
import {
  freePort,
  separateProcesses,
  signIn,
  smallestCluster,
  startLocalCluster,
  testUser,
} from "@holdfast/tests-harness";
import { expect, inject, onTestFinished, test } from "vitest";

const shapes = [{ name: "one process", flags: [] as readonly string[] }];
if (inject("isSoak")) shapes.push({ name: "separate processes", flags: separateProcesses });

test.each(shapes)("the health port follows a machine with $name from its start to its stop", async ({ flags }) => {
  const healthPort = await freePort();
  const ask = async (path: string): Promise<string> => {
    const response = await fetch(`http://127.0.0.1:${healthPort}${path}`);
    return `${response.status} ${await response.text()}`;
  };
  const stopping = ["--stop-delay-seconds", "2", "--stop-grace-seconds", "60"];
  const cluster = await startLocalCluster({
    flags: [...smallestCluster, ...flags, ...stopping, "--health-port", String(healthPort)],
  });
  onTestFinished(() => cluster.destroy());
  await expect.poll(() => ask("/readyz"), { timeout: 60_000 }).toBe("200 ready\n");

  const metrics = (await ask("/metrics")).replace("200 ", "");
  expect(metrics).toContain('holdfast_machine_ready{process="supervisor"} 1');
  for (const name of ["master-1", "node-1", "gateway-1"])
    expect(metrics).toContain(`holdfast_process_up{process="${name}"} 1`);
  expect(metrics).not.toContain(testUser.email);
  const promtool = spawnSync("promtool", ["check", "metrics"], { input: metrics, encoding: "utf8" });
  if (promtool.error === undefined) expect([promtool.status, promtool.stderr]).toEqual([0, ""]);
  else console.log("skipped: checking the format of the metrics (needs promtool)");

  const { token } = await signIn(cluster.origin, testUser);
  const half = new Uint8Array(100_000);
  const headers = { Authorization: `Bearer ${token}`, "Content-Length": 2 * half.length, Expect: "100-continue" };
  const upload = request(`${cluster.origin}/api/v1/files?parent=0&name=a&conflict=fail`, { method: "PUT", headers });
  await once(upload, "continue");
  upload.write(half);

  const stopped = cluster.stop();
  const connectionHeader = async () => (await fetch(`${cluster.origin}/healthz`)).headers.get("connection");
  await expect.poll(connectionHeader, { timeout: 60_000 }).toBe("close");
  expect(await ask("/readyz")).toBe("503 Holdfast is stopping.\n");
  expect(await ask("/healthz")).toBe("200 ok\n");
  await expect.poll(() => connectionHeader().catch(() => "refused"), { timeout: 60_000 }).toBe("refused");
  const [response] = (await once(upload.end(half), "response")) as [IncomingMessage];
  expect(response.resume().statusCode).toBe(201);
  expect(await stopped).toBe(0);
});
