/** Runs a constant load on three machines for a long time, and checks that nothing leaks. */
import { writeFile } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { mebibyte } from "@holdfast/base";
import { repository, runCommand, type LocalMachine } from "@holdfast/tests-harness";
import { cpuMsOf, memoryOf, openFileCountOf } from "@holdfast/tests-harness/processes";
import type { FigureReport } from "../figures/figure.ts";
import { ThreeMachines } from "../upgrade/three-machines.ts";
import { internalErrorsInDataFolder } from "../verify/internal-errors.ts";
import { SeededChance } from "../workload/seeded-chance.ts";
import { Violations } from "../workload/violations.ts";
import { connectGateways, parityFolder, prepareActivities, type Activity, type Gateway } from "./activities.ts";
import { judgeSeries, type Series } from "./plan.ts";

interface EnduranceOptions {
  readonly durationMs: number;
  readonly seed: number;
  /** The JSON file that receives all samples. */
  readonly samplesPath: string;
  readonly report: (line: string) => void;
}

type Recorder = (kind: Series["kind"], name: string, value: number) => void;

const sampleIntervalMs = 30_000;
const backupIntervalMs = 600_000;

/** With the `demo` preset, the nodes keep deleted replicas for ten minutes instead of a day, so their trash levels off. */
const flags = ["--preset=demo", `--backup-interval-seconds=${backupIntervalMs / 1000}`];

/** Returns the median of each quantity in each quarter of the run. Every failed request is a violation. */
export async function runEndurance({ durationMs, seed, samplesPath, report }: EnduranceOptions): Promise<FigureReport> {
  await using cleanup = new AsyncDisposableStack();
  const cluster = await ThreeMachines.prepare();
  const violations = new Violations(report);
  cleanup.defer(() => cluster.destroy({ keepData: violations.all.length > 0 }));
  report(`seed ${seed}, in ${cluster.folder}, which stays after a violation`);
  const holdfast = await cluster.create(repository, flags);
  const gateways = await connectGateways(cluster);
  const chance = new SeededChance(seed, "endurance");
  const activities = await prepareActivities(chance.pick(gateways), chance);
  await holdfast("storage-class", "set", "parity-1", "--folder", `/${parityFolder}`, "--yes");
  await holdfast("backup", "add", "away", cluster.dataPath("offsite"), "--every=off", "--machine=m1");
  const backUp = async (): Promise<void> => void (await holdfast("backup", "run", "away"));
  report("the live data is stored, and the load begins");

  const series = new Map<string, Series>();
  const startedAtMs = performance.now();
  const elapsedMs = (): number => performance.now() - startedAtMs;
  const record: Recorder = (kind, name, value) => {
    const found = series.get(kind + name) ?? { kind, name, samples: [] };
    series.set(kind + name, found);
    found.samples.push({ atMs: elapsedMs(), value });
  };
  const repeat = async (intervalMs: number, step: () => Promise<void>): Promise<void> => {
    for (
      let dueMs = chance.draw() * intervalMs;
      dueMs < durationMs;
      dueMs = Math.max(dueMs + intervalMs, elapsedMs())
    ) {
      await delay(Math.max(0, dueMs - elapsedMs()));
      await step();
    }
  };
  let activityCount = 0;
  const perform = async (activity: Activity, gateway: Gateway): Promise<void> => {
    const beganAtMs = performance.now();
    await activity.run(gateway).catch((error: unknown) => violations.add(activity.name, String(error)));
    record("latency", activity.name, performance.now() - beganAtMs);
    activityCount++;
  };
  const samplers = cluster.machines.map((machine) => machineSampler(machine, record));
  await Promise.all([
    ...[...activities, { name: "off-site backup", intervalMs: backupIntervalMs, run: backUp }].map((activity) =>
      repeat(activity.intervalMs, () => perform(activity, chance.pick(gateways))),
    ),
    repeat(sampleIntervalMs, async () => {
      report((await Promise.all(samplers.map((sample) => sample()))).join("; "));
      await sampleDisks(cluster, record);
    }),
  ]);

  await holdfast("admin", "fsck").catch((error: unknown) => violations.add("fsck", String(error)));
  for (const { dataPath } of cluster.machines)
    for (const error of await internalErrorsInDataFolder(dataPath)) violations.add("internal error", error);
  const sorted = [...series].sort(([left], [right]) => left.localeCompare(right)).map(([, each]) => each);
  await writeFile(samplesPath, JSON.stringify(sorted));
  const judged = judgeSeries(sorted, durationMs);
  for (const detail of judged.violations) violations.add("not level", detail);
  return {
    figures: judged.figures,
    reached: `${activityCount} activities`,
    violations: violations.all.map(({ kind, detail }) => `${kind}: ${detail}`),
  };
}

/** Returns a function that records what a machine uses, and describes it. It throws if the machine has exited. */
function machineSampler(machine: LocalMachine, record: Recorder): () => Promise<string> {
  let previous: { readonly atMs: number; readonly cpuMs: number } | undefined;
  return async () => {
    const pids = [await machine.requirePid("supervisor")];
    const [{ mebibytes }, openFileCount] = [memoryOf(pids), openFileCountOf(pids)];
    const now = { atMs: performance.now(), cpuMs: cpuMsOf(pids) };
    record("memory", machine.name, mebibytes);
    record("openFiles", machine.name, openFileCount);
    if (previous !== undefined)
      record("processor", machine.name, (100 * (now.cpuMs - previous.cpuMs)) / (now.atMs - previous.atMs));
    previous = now;
    return `${machine.name} has ${mebibytes.toFixed(0)} MiB and ${openFileCount} open files`;
  };
}

/** Records the size of each kind of file or folder, such as "master/raft", as a sum over all machines. */
async function sampleDisks({ folder }: ThreeMachines, record: Recorder): Promise<void> {
  // The command reports an error if a file is deleted while it runs, but its sums remain usable.
  const script = `cd ${folder} && du -sb m?/master-?/* m?/node-?/* m?/cache/* m?/backups m?/run offsite 2>/dev/null; true`;
  const sums = new Map<string, number>();
  for (const [, bytes, file = ""] of (await runCommand(["sh", "-c", script])).matchAll(/^(\d+)\t(.*)$/gm)) {
    const name = file.replace(/^m\d\//, "").replaceAll(/[-.][^/]*/g, "");
    sums.set(name, (sums.get(name) ?? 0) + Number(bytes) / mebibyte);
  }
  for (const [name, mebibytes] of sums) record("disk", name, mebibytes);
}
