import { open, rm } from "node:fs/promises";
import path from "node:path";
import type { CheckedCluster } from "../cluster/checked-cluster.ts";
import { listChunkFiles } from "../verify/chunk-walker.ts";
import type { SeededChance } from "../workload/seeded-chance.ts";

const replicasMax = 6;

/** The ways in which a chunk file of a running node can be damaged. */
export type FileFault = "flipBytes" | "deleteReplicas";

/**
 * Damages several of a node's chunk files. At most one replica of each chunk is damaged, so that the cluster can
 * always repair the chunk. Returns a description of the damage, or undefined if there was nothing to damage.
 */
export async function damageReplicas(
  cluster: CheckedCluster,
  { kind, node }: { readonly kind: FileFault; readonly node: string },
  chance: SeededChance,
  damaged: Set<string>,
): Promise<string | undefined> {
  const holders = new Map<string, number>();
  for (const other of cluster.ofRole("node")) {
    for (const file of await listChunkFiles(cluster.dataPath(other))) holders.set(file, (holders.get(file) ?? 0) + 1);
  }
  const own = await listChunkFiles(cluster.dataPath(node));
  const files = own.filter((file) => !damaged.has(file) && (holders.get(file) ?? 0) >= cluster.shape.replication);
  const done: string[] = [];
  for (const file of chance.shuffle(files).slice(0, replicasMax)) {
    damaged.add(file);
    const how = await damageFile(kind, path.join(cluster.dataPath(node), "chunks", file), chance);
    if (how !== undefined) done.push(`${file} ${how}`);
  }
  return done.length === 0 ? undefined : `${node} ${done.join(", ")}`;
}

/** Damages a file, and describes how. Returns undefined if there was no file in which to flip a bit. */
export async function damageFile(kind: FileFault, file: string, chance: SeededChance): Promise<string | undefined> {
  if (kind === "deleteReplicas") return rm(file, { force: true }).then(() => "deleted");
  const at = await flipBit(file, chance);
  return at === undefined ? undefined : `at ${at}`;
}

/** Flips a random bit, and returns its offset. Returns undefined if the cluster has deleted the file. */
async function flipBit(file: string, chance: SeededChance): Promise<number | undefined> {
  const handle = await open(file, "r+").catch(() => undefined);
  if (handle === undefined) return undefined;
  try {
    const { size } = await handle.stat();
    const at = chance.between(0, size - 1);
    const byte = Buffer.alloc(1);
    await handle.read(byte, 0, 1, at);
    byte[0] = (byte[0] ?? 0) ^ (1 << chance.between(0, 7));
    await handle.write(byte, 0, 1, at);
    return at;
  } finally {
    await handle.close();
  }
}
