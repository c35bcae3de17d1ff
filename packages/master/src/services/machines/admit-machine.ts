/** Authenticates machines by their secrets, and limits their long-running calls. */
import { createHash } from "node:crypto";
import { HoldfastError, plainBytes } from "@holdfast/base";
import { findMachineBySecret } from "@holdfast/domain/cluster";
import type { TableReader } from "@holdfast/domain/store";

/** A supervisor needs five streams. The limit leaves a margin for broken streams that have not been detected yet. */
const streamsPerMachineMax = 8;

/**
 * Authenticates a machine and registers a long-running call, which counts as open until the result is disposed. The
 * number of open calls is limited, because most of them hold a snapshot of the tables. Throws `denied` for an unknown
 * or removed machine, and `tooBusy` if the machine has reached the limit.
 */
export function openStream(
  tables: TableReader,
  secret: string,
  counts: Map<number, number>,
): Disposable & { readonly machineId: number } {
  const row = findMachineBySecret(tables, hashSecret(secret));
  if (row?.isRemoved !== false) throw new HoldfastError("denied", "This machine is not a member of the cluster.");
  const count = (): number => counts.get(row.machineId) ?? 0;
  if (count() >= streamsPerMachineMax)
    throw new HoldfastError("tooBusy", "This machine has too many open streams. Try again later.");
  counts.set(row.machineId, count() + 1);
  return { machineId: row.machineId, [Symbol.dispose]: () => void counts.set(row.machineId, count() - 1) };
}

/** Returns the hash under which a machine's secret is stored. Throws `unauthenticated` if the secret is malformed. */
export function hashSecret(secret: string): Uint8Array {
  if (!/^[0-9a-f]{64}$/.test(secret))
    throw new HoldfastError("unauthenticated", "A machine secret must consist of 64 hex digits.");
  return plainBytes(createHash("sha256").update(secret).digest());
}
