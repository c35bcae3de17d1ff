import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { DeviceService } from "@holdfast/proto/devices/v1/devices";
import { afterAll, expect, test, vi } from "vitest";
import { startHttpGateway } from "../../../gateway/src/testing/http-gateway.ts";
import { appPasswordLs } from "../commands/accounts/app-password.ts";
import { edgeClient, openSession } from "../session.ts";
import { recordedContext } from "../testing/recorded-context.ts";
import { DeviceReporter } from "./device-report.ts";

const cluster = await startHttpGateway();
const directory = mkdtempSync(path.join(tmpdir(), "holdfast-report-"));
vi.stubEnv("HOLDFAST_SERVER", cluster.origin);
vi.stubEnv("HOLDFAST_TOKEN", cluster.bearer.Authorization.slice("Bearer ".length));
vi.stubEnv("XDG_CONFIG_HOME", directory);
afterAll(async () => {
  vi.unstubAllEnvs();
  await cluster.stop();
  rmSync(directory, { recursive: true });
});

test("a read-only app password for one folder reports, and an unchanged report sends no command", async () => {
  const { drive, devices } = await openSession();
  const { entry } = await drive.createFolder({ name: "synced" });
  const limits = { name: "Laptop", isReadOnly: true, folderId: entry?.entryId ?? 0n, lifetimeMs: 0n };
  const token = await cluster.gateway.appPasswords.create(cluster.caller, limits, cluster.scope());
  using reporter = new DeviceReporter(edgeClient(DeviceService, { server: cluster.origin, token }));
  const status = { isUpToDate: true, stuck: [], conflicts: ["a"], held: [] };
  reporter.note("one", status);
  await reporter.flush();
  reporter.note("two", { ...status, isUpToDate: false, held: [{ side: "local", fileCount: 30, examplePaths: [] }] });
  await reporter.flush();
  const context = recordedContext();
  await appPasswordLs.run([], context);
  expect(context.lines.join("\n")).toMatch(/Laptop.* stuck, 30 waiting for deletion, 2 in conflict, last up to date 2/);
  using execute = vi.spyOn(cluster.gateway.masters, "execute");
  await reporter.flush();
  await devices.reportDevice({ report: {} });
  expect(execute.mock.calls.map(([command]) => command.case)).not.toContain("reportDevice");
});
