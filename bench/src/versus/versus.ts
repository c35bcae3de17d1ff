import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { percentile } from "@holdfast/tests-conformance";
import type { Measurement } from "../measurement.ts";
import { makeTree } from "../files/real-input.ts";
import { buildsOf, startHoldfast, startSeaweed, type Store } from "./stores.ts";

export interface VersusOptions {
  /** Other checkouts, with their packages installed. */
  readonly against: readonly string[];
  /** The program of SeaweedFS. */
  readonly weed: string | undefined;
  /** Only the workloads whose names match. */
  readonly pattern: RegExp;
  readonly treeFiles: number;
  readonly gibibytes: number;
}

interface Workload {
  readonly what: string;
  readonly unit: "files" | "folders" | "pages" | "MB";
  readonly roundCount: number;
  /** Each client repeats its operation for so long in a round; 0 = once. */
  readonly roundMs: number;
  readonly unitsPerOperation: number;
  readonly clientCount: number;
  /** Undefined if the store can't do it. */
  readonly operation: (store: Store) => ((name: string) => Promise<unknown>) | undefined;
}

const mebibyte = 2 ** 20;

/** Gives this build, other builds and SeaweedFS the same work by turns. Each figure is the median of the rounds. */
export async function measureVersus(options: VersusOptions): Promise<readonly Measurement[]> {
  await using cleanup = new AsyncDisposableStack();
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-versus-"));
  cleanup.defer(() => rm(folder, { recursive: true }));
  const stores: Store[] = [];
  for (const { name, checkout } of buildsOf(options.against))
    stores.push(await startHoldfast(name, checkout, `${folder}/${stores.length}`, cleanup));
  if (options.weed !== undefined) stores.push(...(await startSeaweed(options.weed, `${folder}/weed`, cleanup)));
  const measurements: Measurement[] = [];
  for (const workload of await workloads(options, `${folder}/tree`))
    if (options.pattern.test(workload.what)) measurements.push(...(await byTurns(workload, stores)));
  return measurements;
}

async function workloads({ treeFiles, gibibytes }: VersusOptions, tree: string): Promise<readonly Workload[]> {
  const bytes = randomBytes(mebibyte);
  const pieceCount = Math.ceil(gibibytes * 1024);
  // The speed of a shared machine drifts by a third within a minute, so rounds are short and many.
  const many = { unit: "files", roundCount: 21, roundMs: 1500, unitsPerOperation: 1, clientCount: 16 } as const;
  const large = {
    unit: "MB",
    roundCount: 5,
    roundMs: 0,
    unitsPerOperation: (pieceCount * mebibyte) / 1e6,
    clientCount: 1,
  } as const;
  const put = (sizeBytes: number) => (store: Store) => (name: string) => store.put(name, bytes.subarray(0, sizeBytes));
  const downloads = new Map<Store, () => Promise<number>>();
  return [
    { ...many, what: "16 KiB files, 16 clients", operation: put(16_384) },
    { ...many, what: "16 KiB files, 1 client", operation: put(16_384), clientCount: 1 },
    { ...many, what: "empty files, 16 clients", operation: put(0) },
    { ...many, what: "folders, 16 clients", unit: "folders", operation: (store) => store.createFolder },
    { ...many, what: "listings of all these, 4 clients", unit: "pages", clientCount: 4, operation: listAnyPage },
    {
      ...large,
      what: "put -r of real files up to 128 KiB",
      unit: "files",
      unitsPerOperation: await makeTree(tree, treeFiles, 128 * 1024),
      operation: ({ putTree, createFolder }) =>
        putTree && ((name) => Promise.resolve(createFolder?.(name)).then(() => putTree(tree, name))),
    },
    {
      ...large,
      what: `${gibibytes} GiB up`,
      operation: (store) => async (name) => downloads.set(store, await store.put(name, bytes, pieceCount)),
    },
    {
      ...large,
      what: `${gibibytes} GiB down`,
      operation: (store) => async () => {
        if ((await downloads.get(store)?.()) !== pieceCount * mebibyte)
          throw new Error(`${store.name} gave another size`);
      },
    },
  ];
}

/** Pages all over the folder that the workloads before have filled, so that many rows are read for the first time. */
function listAnyPage({ listPage }: Store): (() => Promise<void>) | undefined {
  let entryCount = 0;
  if (listPage === undefined) return undefined;
  return async () => {
    entryCount = await listPage(Math.floor(Math.random() * Math.max(0, entryCount - 200)));
  };
}

async function byTurns(workload: Workload, stores: readonly Store[]): Promise<readonly Measurement[]> {
  const rounds = [];
  for (let round = 0; round < workload.roundCount; round++)
    for (const store of stores) {
      const operation = workload.operation(store);
      if (operation === undefined) continue;
      const figures = await runOnce(workload, store, operation);
      console.log(`${workload.what}: ${store.name}: ${Math.round(figures.rate)} ${workload.unit}/s`);
      rounds.push({ name: store.name, ...figures });
    }
  let ownRate: number | undefined;
  return [...Map.groupBy(rounds, ({ name }) => name)].map(([name, own]) => {
    const median = (figure: "rate" | "cpuMs" | "p50" | "p99") =>
      percentile(
        own.map((round) => round[figure]),
        0.5,
      );
    const rates = own.map(({ rate }) => rate);
    const details = [
      `rounds from ${Math.round(Math.min(...rates))} to ${Math.round(Math.max(...rates))}`,
      `${median("cpuMs").toFixed(2)} core-s per 1,000 ${workload.unit}`,
    ];
    if (workload.roundMs > 0) details.push(`p50 ${median("p50").toFixed(1)}, p99 ${median("p99").toFixed(1)} ms`);
    if (ownRate !== undefined) details.push(`this build: **${(ownRate / median("rate")).toFixed(2)} times**`);
    ownRate ??= median("rate");
    return {
      what: `${workload.what}: ${name}`,
      value: Math.round(median("rate")),
      unit: `${workload.unit}/s`,
      detail: details.join("; "),
    };
  });
}

async function runOnce(workload: Workload, store: Store, operation: (name: string) => Promise<unknown>) {
  // What the store before has left unsynced must not slow this one.
  execFileSync("sync");
  const prefix = randomBytes(4).toString("hex");
  const durationsMs: number[] = [];
  let nameCount = 0;
  const [cpuBefore, startedAtMs] = [await store.cpuSeconds(), performance.now()];
  const runClient = async (): Promise<void> => {
    do {
      const sentAtMs = performance.now();
      await operation(`${prefix}-${nameCount++}`);
      durationsMs.push(performance.now() - sentAtMs);
    } while (performance.now() - startedAtMs < workload.roundMs);
  };
  await Promise.all(Array.from({ length: workload.clientCount }, runClient));
  const units = durationsMs.length * workload.unitsPerOperation;
  return {
    rate: (1000 * units) / (performance.now() - startedAtMs),
    cpuMs: (1000 * ((await store.cpuSeconds()) - cpuBefore)) / units,
    p50: percentile(durationsMs, 0.5),
    p99: percentile(durationsMs, 0.99),
  };
}
