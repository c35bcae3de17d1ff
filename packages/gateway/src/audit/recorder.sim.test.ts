import { HoldfastError, hourMs, minuteMs } from "@holdfast/base";
import { createRecordingLogger } from "@holdfast/observability";
import type { RecordReads } from "@holdfast/proto/master/v1/audit";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import type { Caller } from "../fs/caller.ts";
import type { CommandOptions, Masters } from "../fs/ports.ts";
import { AuditRecorder } from "./recorder.ts";

/** Starts a recorder whose leader accepts at most 400 reads at a time, and recognises a repeated request. */
function start({ isOn = true } = {}) {
  const world = createSimWorld(7);
  const leader = { isDown: false, requests: new Map<string, RecordReads>() };
  const masters = {
    queries: { getAuditLog: async () => ({ isOn }) },
    async execute({ value }: { value: RecordReads }, { requestId }: CommandOptions) {
      leader.requests.set(requestId, { ...value, reads: value.reads.slice(0, 400) });
      if (leader.isDown) throw new HoldfastError("unavailable", "The answer was lost.");
      return { outcome: { recordedCount: Math.min(400, value.reads.length) } };
    },
  } as unknown as Masters;
  const { clock, timers, random } = world.machine("gateway").startProcess();
  const logger = createRecordingLogger();
  const recorder = new AuditRecorder({ masters, clock, timers, random, logger });
  const read = (userId: number, versionId: number) => {
    const caller = { userId: BigInt(userId), access: { isApp: true }, tokenSha256: new Uint8Array(32) } as Caller;
    recorder.noteRead(caller, { entryId: 1n, versionId: BigInt(versionId), isPreview: false, origin: undefined });
  };
  const sent = () => [...leader.requests.values()].flatMap(({ reads }) => reads);
  return { world, leader, logger, recorder, read, sent };
}

test("reads are sent after a second, at 500 and before a stop, and repeats only after ten minutes", async () => {
  const { world, leader, recorder, read, sent } = start();
  for (const versionId of [1, 1, 2]) read(1, versionId);
  await world.runFor(900);
  expect(sent()).toHaveLength(0);
  await world.runFor(9 * minuteMs);
  read(1, 1);
  await world.runFor(hourMs);
  expect([leader.requests.size, sent().length]).toEqual([1, 2]);
  for (let versionId = 1; versionId <= 500; versionId++) read(1, versionId);
  await world.runFor(1);
  expect(sent()).toHaveLength(402);
  await world.settle(recorder.stop(), 1);
  expect(sent()).toHaveLength(502);
});

test("without a leader, one account fills a tenth of the buffer, and the rest is counted as a gap", async () => {
  const { world, leader, read, sent } = start();
  leader.isDown = true;
  for (let userId = 1; userId <= 11; userId++) {
    for (let versionId = 1; versionId <= 5001; versionId++) read(userId, versionId);
    await world.runFor(1000);
  }
  leader.isDown = false;
  await world.runFor(minuteMs);
  const counts = Map.groupBy(sent(), ({ userId }) => userId).values();
  expect([...counts].map(({ length }) => length)).toEqual(Array.from({ length: 10 }, () => 5000));
  expect([...leader.requests.values()].reduce((sum, { gap }) => sum + Number(gap?.count ?? 0), 0)).toBe(10 + 5001);
});

test("a gateway that stops without a leader logs what it has lost", async () => {
  const { world, leader, logger, recorder, read } = start();
  leader.isDown = true;
  read(1, 1);
  await world.settle(recorder.stop(), 5000);
  expect(logger.records).toMatchObject([{ event: "audit.reads_lost", fields: { count: 1 } }]);
});

test.for([true, false])("the failures of one address get one line a minute, if the log is on: %s", async (isOn) => {
  const { world, recorder, sent } = start({ isOn });
  for (const userId of [1n, 1n, 2n, 1n]) await recorder.noteFailure(userId, { protocol: "api", address: "192.0.2.1" });
  await world.runFor(minuteMs - 1000);
  expect(sent()).toMatchObject(isOn ? [{ userId: 1n, failureCount: 1 }] : []);
  await world.runFor(hourMs);
  expect(sent().slice(1)).toMatchObject(isOn ? [{ userId: 0n, address: "192.0.2.1", failureCount: 3 }] : []);
});
