import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import path from "node:path";
import {
  LoopDisk,
  loopDiskMissing,
  percentile,
  signIn,
  startLocalCluster,
  testBackupKey,
} from "@holdfast/tests-harness";
import { cpuSeconds, type Measurement } from "../measurement.ts";

const fileBytes = 64 * 1024 ** 2;
const addedPercentMax = 25;

/** Processor seconds for each uploaded GB. `machine` includes the client, the loop device and the kernel's threads. */
type Cost = Readonly<Record<"cluster" | "machine", number>>;

/**
 * Compares the processor time of large uploads with and without `--encrypt`. The runs alternate, and each has a new
 * cluster with three replicas on a new ext4 file system.
 */
export async function measureEncryption(gibibytes: number, runCount: number): Promise<readonly Measurement[]> {
  const missing = loopDiskMissing();
  if (missing !== undefined) throw new Error(`This benchmark ${missing}.`);
  const fileCount = Math.ceil((gibibytes * 1024 ** 3) / fileBytes);
  const [plain, encrypted]: [Cost[], Cost[]] = [[], []];
  for (let run = 0; run < runCount; run++) {
    plain.push(await measureUploads(fileCount, []));
    encrypted.push(await measureUploads(fileCount, ["--encrypt", "--unlock-command", `echo ${testBackupKey}`]));
  }
  return (["cluster", "machine"] as const).map((part) => {
    const [before = 0, after = 0] = [plain, encrypted].map((costs) =>
      percentile(
        costs.map((cost) => cost[part]),
        0.5,
      ),
    );
    return {
      what: `processor time that encryption adds to large uploads, for the whole ${part}`,
      value: 100 * (after / before - 1),
      unit: "%",
      detail: `${before.toFixed(2)} s for each GB without it, and ${after.toFixed(2)} s with it; the goal is at most ${addedPercentMax} %`,
    };
  });
}

async function measureUploads(fileCount: number, flags: readonly string[]): Promise<Cost> {
  await using disk = await LoopDisk.create({ sizeBytes: 4 * (fileCount + 1) * fileBytes + 2 ** 31 });
  const cluster = await startLocalCluster({ dataPath: path.join(disk.path, "data"), flags });
  try {
    const client = await signIn(cluster.origin);
    const bytes = randomBytes(fileBytes);
    const upload = async (number: number): Promise<void> => {
      const response = await client.put(`large-${number}.bin`, bytes);
      if (!response.ok) throw new Error(`An upload failed with ${response.status}.`);
    };
    // The first upload starts threads and compiles code.
    await upload(0);
    const before = { cluster: await cpuSeconds(cluster), machine: readBusySeconds() };
    for (let number = 1; number <= fileCount; number++) await upload(number);
    const gigabytes = (fileCount * fileBytes) / 1e9;
    return {
      cluster: ((await cpuSeconds(cluster)) - before.cluster) / gigabytes,
      machine: (readBusySeconds() - before.machine) / gigabytes,
    };
  } finally {
    await cluster.destroy();
  }
}

/** Returns the time that all processors have spent in programs, the kernel and interrupts. Source: proc_stat(5). */
function readBusySeconds(): number {
  const [user = 0, nice = 0, system = 0, , , irq = 0, softirq = 0] = readFileSync("/proc/stat", "latin1")
    .split(/ +/, 8)
    .slice(1)
    .map(Number);
  return (user + nice + system + irq + softirq) / 100;
}
