import { readFileSync } from "node:fs";
import { toHex } from "@holdfast/base";
import { counterTable } from "@holdfast/domain/kernel";
import { tablesOf, WriteBuffer } from "@holdfast/domain/store";
import { silentLogger } from "@holdfast/observability";
import type { CommittedEntry, LogIndex } from "@holdfast/raft";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { dropOldLog } from "./drop-old-log.ts";
import { ProjectionsStateMachine } from "./state-machine.ts";
import { openStoredTables } from "./stored-tables.ts";

interface RecordedLog {
  readonly index: LogIndex;
  readonly stateHash: string;
  readonly entries: readonly (Omit<CommittedEntry, "data"> & { readonly data: string })[];
}

/**
 * The log of a cluster founded by the build from commit 121fa5ba, together with the state hash that this build
 * computed. Never re-record this file.
 */
const recorded = JSON.parse(
  readFileSync(new URL("../../testdata/logs/0.1.0.json", import.meta.url), "utf8"),
) as RecordedLog;

/** Returns a master's folder in which the recorded log has been applied. */
async function applyRecordedLog() {
  const world = createSimWorld(1);
  const process = world.machine("master").startProcess();
  const { disk, random, clock } = process;
  const run = <T>(work: Promise<T>): Promise<T> => world.settle(work, 10_000);
  const open = () =>
    openStoredTables({
      disk,
      random,
      clock,
      data: "/data",
      logger: silentLogger,
      openStore: (path) => process.openStore(path),
      removeStore: (path) => process.removeStore(path),
    });
  await run(disk.makeDirectory("/data"));
  const tables = await run(open());
  const store = tables.projections;
  const machine = new ProjectionsStateMachine({
    store,
    formats: store,
    logger: silentLogger,
    pause: async () => undefined,
    replacing: { begin: () => store.replace(), forget: () => undefined },
  });
  const entries = recorded.entries.map((entry) => ({
    ...entry,
    data: new Uint8Array(Buffer.from(entry.data, "base64")),
  }));
  await run(machine.apply(entries, recorded.index));
  const setLevel = (value: number): Promise<void> => {
    const buffer = new WriteBuffer(store);
    tablesOf(buffer).set(counterTable, ["featureLevel"], { value });
    return run(store.write(buffer.changes(), { isDurable: true }));
  };
  return { run, disk, open, tables, machine, setLevel };
}

test("a log that version 0.1.0 wrote gives the same state hash, and keeps its data format", async () => {
  const { machine, tables } = await applyRecordedLog();
  expect(toHex(machine.foldedState().stateHash)).toBe(recorded.stateHash);
  expect(tables.projections.format).toBe(12);
});

test.each([
  { level: 9, isDropped: true },
  { level: 10, isDropped: false },
])("at level $level, a snapshot replaces the log at the start: $isDropped", async ({ level, isDropped }) => {
  const { run, tables, machine, setLevel } = await applyRecordedLog();
  await setLevel(level);
  await run(dropOldLog(tables, machine, silentLogger));
  const expected = isDropped ? [recorded.index, recorded.index] : [0, undefined];
  expect([tables.snapshotFile.index, machine.obsoleteThroughIndex()]).toEqual(expected);
});

test("tables and a snapshot file below level 9 are refused and kept", async () => {
  const { run, disk, open, tables, machine, setLevel } = await applyRecordedLog();
  await setLevel(8);
  await run(tables.snapshotFile.write(await run(machine.openDurableSnapshot()), async () => undefined));
  await run(tables.projections.close());
  await expect(run(open())).rejects.toThrow(/^\/data is from a version of Holdfast before 0.1.0/);
  // This file makes the next start rebuild the tables from the snapshot file.
  await run((await run(disk.open("/data/damage.found", "create"))).close());
  await expect(run(open())).rejects.toThrow(/^The snapshot or backup for \/data is from a version/);
  expect(await run(disk.stat("/data/snapshot"))).toBeDefined();
});
