import { randomBytes } from "node:crypto";
import { type EdgeClient, type LocalMachine, signIn, spread } from "@holdfast/tests-harness";
import { type Measurement, measureMemory } from "../measurement.ts";

const clientCount = 16;

/** Uploads small files with 16 clients: in chunks (16 KiB), staged (1 KiB), and empty (only metadata). */
export async function measureSmallFiles(cluster: LocalMachine, files: number): Promise<readonly Measurement[]> {
  const client = await signIn(cluster.origin);
  const measurements: Measurement[] = [];
  for (const [label, sizeBytes] of [
    ["16 KiB files, 3 replicas fsynced", 16_384],
    ["1 KiB files, staged in the log", 1_024],
    ["empty files (metadata only)", 0],
  ] as const) {
    const folder = await client.drive.createFolder({
      requestId: randomBytes(16).toString("hex"),
      name: `files of ${sizeBytes} bytes`,
    });
    const bytes = randomBytes(sizeBytes);
    const durationsMs: number[] = [];
    const startedAtMs = performance.now();
    await concurrently(files, async (number) => {
      const sentAtMs = performance.now();
      await putOne(client, folder.entry?.entryId ?? 0n, { name: `${number}`, bytes });
      durationsMs.push(performance.now() - sentAtMs);
    });
    const perSecond = files / ((performance.now() - startedAtMs) / 1_000);
    measurements.push({
      what: `${label}, ${clientCount} clients`,
      value: Math.round(perSecond),
      unit: "files/s",
      detail: spread(durationsMs),
    });
  }
  measurements.push(...(await measureMemory(cluster, "after small files")));
  return measurements;
}

async function putOne(
  client: EdgeClient,
  parentId: bigint,
  file: { readonly name: string; readonly bytes: Uint8Array },
): Promise<void> {
  const response = await client.put(file.name, file.bytes, { parentId });
  const body = await response.text();
  if (!response.ok) throw new Error(`HTTP ${response.status}: ${body}`);
}

/** Runs `work` a given number of times, spread over several concurrent clients. */
export async function concurrently(
  count: number,
  work: (number: number) => Promise<void>,
  clients = clientCount,
): Promise<void> {
  let next = 0;
  await Promise.all(
    Array.from({ length: clients }, async () => {
      while (next < count) await work(next++);
    }),
  );
}
