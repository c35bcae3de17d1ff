import { HoldfastError, hourMs, minuteMs } from "@holdfast/base";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { DeviceReporter } from "./device-report.ts";

const syncing = { isUpToDate: false, stuck: [], conflicts: [], held: [] };
const upToDate = { ...syncing, isUpToDate: true };

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function start() {
  const reportDevice = vi.fn<ConstructorParameters<typeof DeviceReporter>[0]["reportDevice"]>();
  reportDevice.mockResolvedValue({ $typeName: "holdfast.devices.v1.ReportDeviceResponse" });
  const reports = () => reportDevice.mock.calls.map(([{ report }]) => report);
  return { reporter: new DeviceReporter({ reportDevice }), reportDevice, reports };
}

test("the report is the sum of all folders", async () => {
  const { reporter, reports } = start();
  reporter.note("a", { ...upToDate, conflicts: ["x", "y"] });
  reporter.note("b", {
    ...syncing,
    stuck: [{ path: "z", reason: "" }],
    held: [{ side: "local", fileCount: 30, examplePaths: [] }],
  });
  reporter.note("c", { ...syncing, error: { kind: "noSpace", message: "The disk is full." } });
  await reporter.flush();
  expect(reports()).toEqual([{ isUpToDate: false, stuckCount: 2, conflictCount: 2, heldFileCount: 30 }]);
});

test("ordinary saves are not reported, but a long transfer is", async () => {
  const { reporter, reports } = start();
  reporter.note("a", upToDate);
  await reporter.flush();
  for (let count = 0; count < 20; count++)
    for (const status of [syncing, upToDate]) {
      reporter.note("a", status);
      await vi.advanceTimersByTimeAsync(7000);
    }
  expect(reports()).toHaveLength(1);
  for (let count = 0; count < 5; count++) {
    reporter.note("a", syncing);
    await vi.advanceTimersByTimeAsync(7000);
  }
  expect(reports().map((report) => report?.isUpToDate)).toEqual([true, false]);
});

test("a failed report is retried, and a stored one is repeated once an hour until the reporter is disposed", async () => {
  const { reporter, reportDevice, reports } = start();
  reportDevice.mockRejectedValueOnce(new HoldfastError("unavailable", "The server cannot be reached."));
  reporter.note("a", upToDate);
  await reporter.flush();
  await vi.advanceTimersByTimeAsync(10 * minuteMs);
  expect(reports()).toHaveLength(2);
  await vi.advanceTimersByTimeAsync(hourMs);
  reporter[Symbol.dispose]();
  await vi.advanceTimersByTimeAsync(hourMs);
  expect(reports()).toHaveLength(3);
});
