import { readFile } from "node:fs/promises";
import type { LocalMachine } from "@holdfast/tests-harness";
import { cpuMsOf } from "@holdfast/tests-harness/processes";

export interface Measurement {
  readonly what: string;
  readonly value: number;
  readonly unit: string;
  /** Percentiles or remarks. */
  readonly detail?: string;
}

/** Roles have their own processes only with `--processes`. Otherwise they run in the supervisor's process. */
const names = ["supervisor", "gateway-1", "master-1", "master-2", "master-3", "node-1", "node-2", "node-3", "node-4"];

/** Reads the peak resident memory of every process of the cluster from the kernel. */
export async function measureMemory(cluster: LocalMachine, when: string): Promise<readonly Measurement[]> {
  const measurements: Measurement[] = [];
  for (const name of names) {
    const pid = await cluster.pidOf(name);
    if (pid === undefined) continue;
    const status = await readFile(`/proc/${pid}/status`, "utf8").catch(() => "");
    const peak = Number(/VmHWM:\s+(\d+) kB/.exec(status)?.[1] ?? 0) / 1024;
    const now = Number(/VmRSS:\s+(\d+) kB/.exec(status)?.[1] ?? 0) / 1024;
    measurements.push({
      what: `memory of ${name} ${when}`,
      value: Math.round(peak),
      unit: "MiB peak",
      detail: `${Math.round(now)} MiB now`,
    });
  }
  return measurements;
}

/** Processor time that all processes of the cluster have used so far. */
export async function cpuSeconds(cluster: LocalMachine): Promise<number> {
  const pid = await cluster.pidOf("supervisor");
  if (pid === undefined) throw new Error("the cluster has ended");
  return cpuMsOf([pid]) / 1000;
}
