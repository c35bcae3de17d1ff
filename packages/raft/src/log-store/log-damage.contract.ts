import { HoldfastError } from "@holdfast/base";
import { silentLogger } from "@holdfast/observability";
import type { Clock, Disk, Random } from "@holdfast/runtime";
import { expect } from "vitest";
import type { Entry, HardState } from "../core/log/entries.ts";
import { intersection } from "../core/log/index-ranges.ts";
import type { LogIndex } from "../core/types.ts";
import type { FileLogStore } from "./file-log-store.ts";
import { contractFounding, makeEntries, makeHardState } from "./log-store.contract.ts";
import { openFileLogStore, type FileLogStoreOptions } from "./open-file-log-store.ts";

export interface DamagePorts {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly directory: string;
}

/** The content of the log before it was damaged. */
export interface TrueLog {
  readonly entries: readonly Entry[];
  readonly hardState: HardState;
}

const all = { fromIndex: 1 as LogIndex, toIndex: 1e9 as LogIndex, bytesMax: 1e9 };

/** Opens the log like a member of a group with several members. */
export async function openDamaged(ports: DamagePorts, over: Partial<FileLogStoreOptions> = {}): Promise<FileLogStore> {
  const { store } = await openFileLogStore({
    ...ports,
    logger: silentLogger,
    clusterId: "c",
    peer: 1,
    founding: contractFounding,
    segmentBytesMax: 1500,
    windowBytesMax: 200,
    isRepairable: true,
    ...over,
  });
  return store;
}

/**
 * Writes a log with several segments, three terms and some replaced entries. `end` determines whether the log is then
 * closed or only marked as durable.
 */
export async function writeLog(ports: DamagePorts, end: "close" | "mark" = "close"): Promise<TrueLog> {
  const store = await openDamaged(ports);
  await store.append({ snapshot: contractFounding, append: [], hardState: makeHardState(1, 1, 0), mustSync: true });
  await store.append({ append: makeEntries(1, 3, 1), hardState: makeHardState(1, 1, 1), mustSync: true });
  await store.append({ append: makeEntries(4, 9, 1), mustSync: true });
  await Promise.all(
    [10, 11, 12].map((index) => store.append({ append: makeEntries(index, index, 1), mustSync: true })),
  );
  await store.append({ append: makeEntries(11, 14, 2), hardState: makeHardState(2, 3, 8), mustSync: true });
  await store.append({ append: makeEntries(15, 20, 2), mustSync: true });
  await store.append({ append: [], hardState: makeHardState(4, 2, 16), mustSync: true });
  await store.append({ append: makeEntries(21, 24, 4), hardState: makeHardState(4, 2, 20), mustSync: true });
  if (end === "mark") for (let times = 0; times < 3; times++) await store.mark();
  else await store.close();
  const entries = [...makeEntries(1, 10, 1), ...makeEntries(11, 20, 2), ...makeEntries(21, 24, 4)];
  return { entries, hardState: makeHardState(4, 2, 20) };
}

/**
 * Opens a damaged log and checks that no entry is wrong, although entries may be missing. It then rewrites the missing
 * entries, and checks that the log is complete both before and after reopening. Returns the number of missing entries,
 * or "unusable" if the log could not be opened.
 */
export async function judge(ports: DamagePorts, truth: TrueLog): Promise<number | "unusable"> {
  const opened = await openDamaged(ports).catch((error: unknown) => {
    if (error instanceof HoldfastError && error.kind === "dataLoss") return undefined;
    throw error;
  });
  if (opened === undefined) return "unusable";
  const { hardState, lastIndex, missing, termRuns } = opened.boot;
  const last = truth.entries.at(-1);
  expect({ term: hardState.term, vote: hardState.vote, lastIndex }).toEqual({
    term: truth.hardState.term,
    vote: truth.hardState.vote,
    lastIndex: last?.index,
  });
  expect(hardState.commit).toBeLessThanOrEqual(truth.hardState.commit);
  const ranges = missing?.ranges ?? [];
  const isLost = ({ index }: Entry): boolean => intersection(ranges, { from: index, to: index }).length > 0;
  const lost = truth.entries.filter(isLost);
  if (last !== undefined && isLost(last)) expect(missing?.lastTerm).toBe(last.term);
  for (const entry of truth.entries) {
    const run = termRuns.findLast(({ firstIndex }) => firstIndex <= entry.index);
    expect(run?.term).toBe(isLost(entry) ? 0 : entry.term);
    if (!isLost(entry)) expect(await opened.read({ ...all, fromIndex: entry.index, bytesMax: 1 })).toEqual([entry]);
  }
  for (const range of ranges)
    await opened.append({ repair: truth.entries.slice(range.from - 1, range.to), append: [], mustSync: true });
  expect(await opened.read(all)).toEqual(truth.entries);
  await opened.close();
  const again = await openDamaged(ports);
  expect(again.boot.missing).toBeUndefined();
  expect(again.boot.lastIndex).toBe(last?.index);
  expect(await again.read(all)).toEqual(truth.entries);
  await again.close();
  return lost.length;
}
