import { writeFile } from "node:fs/promises";
import { parseArgs } from "node:util";
import { describeResult, isFailure, runSweep, sweepTable } from "./bit-rot/run-sweep.ts";
import { driverNames } from "./cluster/checked-cluster.ts";
import { runEndurance } from "./endurance/run-endurance.ts";
import { checkAlerts } from "./figures/alerts.ts";
import { type FigureReport, figureTable } from "./figures/figure.ts";
import { measureLeaderKills } from "./figures/leader-kills.ts";
import { measureRepair } from "./figures/repair.ts";
import { measureRollingRestarts } from "./figures/rolling-restarts.ts";
import { runMonth } from "./month/month.ts";
import { tableOf } from "./report-table.ts";
import { runChaos } from "./run-chaos.ts";
import { parityClasses } from "./stripes/parity-cluster.ts";
import { runRewinds } from "./sync/run-rewinds.ts";
import { runSync, type SyncOptions } from "./sync/run-sync.ts";
import { runUpgrade } from "./upgrade/run-upgrade.ts";

const help = `npm run chaos -- [--minutes 5] [--seed N] [--driver process|container|machine] [--clients 6]
               [--plant defect,defect] [--json chaos-report.json] [--class parity-1|parity-2]
Starts a cluster of real processes, injects faults under load for the given time, and then checks the data.
Each role runs in its own process or container. With "machine", all roles share one process, as in npm start.
With --class, which needs root, files are stored in stripes on three or six machines.
Exits with code 1 if data was lost, corrupted or reordered, or if deleted data reappeared.

npm run chaos -- --month                 simulates a month on five machines with the commands in docs/administration
npm run chaos -- --bit-rot [--cases PATTERN] [--seed N]
               corrupts, truncates and deletes every kind of file; cases have names such as leveldb-journal/flip/3
               --cases ^stripe runs only the cases for the members of stripes, which need root
npm run chaos -- --month --short         simulates four of those days, on machines with --small --processes
npm run chaos -- --sync [--minutes 5] [--seed N] [--only kills|rewinds] [--lose-trash]
               two people sync while processes are killed, and then through restores, rollbacks and changing shares,
               with nextcloudcmd and owncloudcmd; --lose-trash must make it fail
npm run chaos -- --endurance --minutes 120 [--seed N] [--json FILE]
               runs a constant mixed load on three machines, and checks that memory, open files and latency level off
npm run chaos -- --alerts                checks that each lasting fault causes one e-mail and one all-clear
npm run chaos -- --leader-kills 50 [--silent]
               measures how long writes pause when the leader is killed under load (--silent simulates a power cut)
npm run chaos -- --rolling-restarts 3    restarts every process in turn under load, this many times
npm run chaos -- --upgrade-from COMMIT
               fills three machines with an earlier build, and upgrades them under load
npm run chaos -- --repair 200 [--declared]
               measures the repair after losing a node with this many MiB (--declared marks the node as failed)`;

function report(line: string): void {
  console.log(`${new Date().toISOString().slice(11, 19)} ${line}`);
}

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      minutes: { type: "string", default: "5" },
      seed: { type: "string", default: String(Date.now() % 1_000_000) },
      driver: { type: "string", default: "process" },
      clients: { type: "string", default: "6" },
      class: { type: "string" },
      plant: { type: "string", default: "" },
      json: { type: "string", default: "chaos-report.json" },
      "leader-kills": { type: "string" },
      "rolling-restarts": { type: "string" },
      "upgrade-from": { type: "string" },
      repair: { type: "string" },
      alerts: { type: "boolean", default: false },
      endurance: { type: "boolean", default: false },
      silent: { type: "boolean", default: false },
      declared: { type: "boolean", default: false },
      short: { type: "boolean", default: false },
      sync: { type: "boolean", default: false },
      only: { type: "string", default: "" },
      "lose-trash": { type: "boolean", default: false },
      month: { type: "boolean", default: false },
      "bit-rot": { type: "boolean", default: false },
      cases: { type: "string", default: "" },
      help: { type: "boolean", default: false },
    },
  });
  const seed = Number(values.seed);
  if (values.help) {
    console.log(help);
    return 0;
  }
  if (values.month) return runMonth(values.short ? "short" : "whole", report).then(() => 0);
  if (values["bit-rot"]) return sweep(new RegExp(values.cases), seed);
  if (values.alerts) return finish(await checkAlerts(seed, report));
  const durationMs = Number(values.minutes) * 60_000;
  if (values.endurance) return finish(await runEndurance({ durationMs, seed, samplesPath: values.json, report }));
  if (values.sync) {
    report(`seed ${seed}, ${values.minutes} minutes`);
    return finish(await runSyncParts(values.only, { durationMs, seed, losesTrash: values["lose-trash"], report }));
  }
  if (values["leader-kills"] !== undefined) {
    const options = { kills: Number(values["leader-kills"]), isSilent: values.silent, clients: 6, report };
    return finish(await measureLeaderKills(options));
  }
  if (values["rolling-restarts"] !== undefined)
    return finish(await measureRollingRestarts({ rounds: Number(values["rolling-restarts"]), seed, report }));
  if (values["upgrade-from"] !== undefined)
    return finish(await runUpgrade({ commit: values["upgrade-from"], seed, report }));
  if (values.repair !== undefined) {
    const options = { mebibytes: Number(values.repair), isDeclared: values.declared, readers: 2, report };
    return finish(await measureRepair(options));
  }
  return chaos(values, { seed, durationMs });
}

async function chaos(
  values: Record<"driver" | "plant" | "clients" | "json", string> & { readonly class?: string },
  { seed, durationMs }: { readonly seed: number; readonly durationMs: number },
): Promise<number> {
  const driver = driverNames.find((name) => name === values.driver);
  const storageClass = parityClasses.find((name) => name === values.class);
  if (driver === undefined || (driver === "machine" && (values.plant !== "" || storageClass !== undefined))) {
    console.error(`--driver is one of ${driverNames.join(", ")}. --plant and --class do not work with machine.`);
    return 2;
  }
  if (storageClass !== values.class) {
    console.error(`--class is ${parityClasses.join(" or ")}.`);
    return 2;
  }
  report(`seed ${seed}, ${durationMs / 60_000} minutes, driver ${driver}`);
  const result = await runChaos({
    driver,
    seed,
    durationMs,
    storageClass,
    clients: Number(values.clients),
    planted: values.plant === "" ? [] : values.plant.split(","),
    report,
  });
  await writeFile(values.json, `${JSON.stringify(result, undefined, 2)}\n`);
  console.log(tableOf(result));
  console.log(`Reached ${result.injected.length} faults and ${result.operations} operations.`);
  return result.violations.length === 0 ? 0 : 1;
}

/** Runs the parts of the sync test, which share the available time. Throws if a part is unknown. */
async function runSyncParts(only: string, options: SyncOptions): Promise<FigureReport> {
  const parts = Object.entries({ kills: runSync, rewinds: runRewinds }).filter(
    ([name]) => only === "" || name === only,
  );
  if (parts.length === 0) throw new Error("--only takes kills or rewinds");
  const reports: FigureReport[] = [];
  for (const [, run] of parts) reports.push(await run({ ...options, durationMs: options.durationMs / parts.length }));
  return {
    reached: reports.map(({ reached }) => reached).join(" and "),
    figures: reports.flatMap(({ figures }) => figures),
    violations: reports.flatMap(({ violations }) => violations),
  };
}

async function sweep(filter: RegExp, seed: number): Promise<number> {
  report(`seed ${seed}`);
  const results = await runSweep({ filter, seed, report });
  const failures = results.filter(isFailure);
  console.log([sweepTable(results), ...failures.map(describeResult)].join("\n"));
  console.log(`Reached ${results.length} cases.`);
  if (failures.length > 0) console.log(`To repeat one: npm run chaos -- --bit-rot --seed ${seed} --cases NAME`);
  return failures.length === 0 ? 0 : 1;
}

function finish(result: FigureReport): number {
  console.log(figureTable(result));
  if (result.reached !== undefined) console.log(`Reached ${result.reached}.`);
  return result.violations.length === 0 ? 0 : 1;
}

// If the run is interrupted, its child processes exit too. The next run removes any other leftovers.
for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => process.exit(130));
process.exit(await main());
