import { HoldfastError } from "@holdfast/base";
import { Unreadable } from "@holdfast/proto/model/v1/model";
import { expect, it, onTestFinished, vi } from "vitest";
import type { Session } from "../session.ts";
import { recordedContext } from "../testing/recorded-context.ts";
import { withRetries } from "./retry.ts";
import { TransferReport } from "./transfer-report.ts";
import { requireWorthTrying } from "./unreadable.ts";

it("waits for offline nodes once per command, and then skips their files", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const session = {} as Session;
  const attempt = async () => requireWorthTrying(session, { unreadable: Unreadable.AWAY });
  await attempt();
  vi.advanceTimersByTime(21_000);
  const error: unknown = await withRetries(attempt).catch((thrown: unknown) => thrown);
  const report = new TransferReport(recordedContext());
  report.failed({ path: "/away" }, error);
  expect(() => report.failed({ path: "/any" }, new HoldfastError("unavailable", "No server."))).toThrow("No server.");
  expect(() => report.finish()).toThrow("1 problem");
});
