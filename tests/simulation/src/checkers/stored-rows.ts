import { createHash } from "node:crypto";
import type { MemoryStoreData, SimMachine, SimWorld } from "@holdfast/runtime/sim";

const pollMs = 250;

/** The store that a master's `projections.current` names (docs/reference/formats/projections.md). */
export function activeTables(machine: SimMachine): MemoryStoreData {
  const pointer = new Map(machine.disk.data.files()).get("/data/projections.current");
  const [folder] = new TextDecoder().decode(pointer?.read(0, pointer.sizeBytes)).split(" ");
  return machine.store(`/data/${folder || "projections"}`);
}

/** Whether the rows that all masters share become equal in time. They are read past the masters and their checks. */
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

function hashSharedRows(machine: SimMachine): string {
  const hash = createHash("sha1");
  // From the counters, which come after the progress, up to the projections.
  for (const { key, value } of activeTables(machine).map.snapshot().upwards(Uint8Array.of(0x03), Uint8Array.of(0x60)))
    hash.update(key).update(value);
  return hash.digest("hex");
}
