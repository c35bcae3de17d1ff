import { createHash } from "node:crypto";
import type { MemoryStoreData, SimMachine, SimWorld } from "@holdfast/runtime/sim";
import type { SimulatedCluster } from "../world/simulated-cluster.ts";

const pollMs = 250;

/**
 * Returns the store that a master is using, as named in its `projections.current` file
 * (docs/reference/formats/projections.md).
 */
export function activeTables(machine: SimMachine): MemoryStoreData {
  const pointer = new Map(machine.disk.data.files()).get("/data/projections.current");
  const [folder] = new TextDecoder().decode(pointer?.read(0, pointer.sizeBytes)).split(" ");
  return machine.store(`/data/${folder || "projections"}`);
}

/**
 * Waits until the replicated rows of all masters are equal. It reads the stores directly, bypassing the masters'
 * checks.
 */
export async function awaitEqualRows(
  world: SimWorld,
  masters: readonly SimMachine[],
  limitMs: number,
): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < limitMs; waitedMs += pollMs) {
    if (new Set(masters.map(hashSharedRows)).size === 1) return true;
    await world.runFor(pollMs);
  }
  return false;
}

/**
 * Damages one row on a master after all clients have stopped, and waits until the masters' rows are identical again.
 * This is a separate test because, during the fault phase, a request or a restart nearly always finds a damaged row
 * before the scrub does.
 */
export function isIdleDamageMended(world: SimWorld, masters: readonly SimMachine[], limitMs: number): Promise<boolean> {
  const random = world.random.fork("idle damage");
  const machine = masters[random.integer(masters.length)];
  if (machine !== undefined) activeTables(machine).damage("changeValue", random.fraction(), 1);
  return awaitEqualRows(world, masters, limitMs);
}

/**
 * Restarts the masters, which empties their caches, and damages the values in the new leader's tables. This is a
 * separate test because, during the fault phase, caches and restarts nearly always keep damaged rows from being used.
 * Returns whether a leader was elected.
 */
export async function damageUncachedRows(
  world: SimWorld,
  cluster: SimulatedCluster,
  limitMs: number,
): Promise<boolean> {
  for (const master of cluster.masters) master.kill();
  for (const master of cluster.masters) master.start();
  const findLeader = () => cluster.masters.find(({ running }) => running?.raft.status().role === "leader");
  await world.runUntil(() => findLeader() !== undefined, limitMs);
  const leader = findLeader();
  return leader !== undefined && activeTables(leader.machine).damage("changeValue", 0, Infinity);
}

function hashSharedRows(machine: SimMachine): string {
  const hash = createHash("sha1");
  // Damage the rows from the counters (0x03) up to the projections (0x60). The progress rows come before this range, so
  // they stay intact.
  for (const { key, value } of activeTables(machine).map.snapshot().upwards(Uint8Array.of(0x03), Uint8Array.of(0x60)))
    hash.update(key).update(value);
  return hash.digest("hex");
}
