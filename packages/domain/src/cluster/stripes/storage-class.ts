/** The storage class of the cluster, and the administrator's control over the conversion. */
import {
  counted,
  listWords,
  machinesMinOf,
  must,
  parityCountOf,
  parseStorageClass,
  replicaCountOf,
  storageClasses,
  ok,
  type Result,
  type StorageClass,
} from "@holdfast/base";
import type { AdminCommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { decided, notInitialised, refuseVerbatim, unchanged } from "../../kernel/refusals.ts";
import { clusterClassOf, clusterTable, readCounter, replicationOf } from "../../kernel/state.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { countMachines, placementNodes } from "../nodes/placement-nodes.ts";
import { storeClusterClass } from "./class-pass.ts";
import { readConversion } from "./tables.ts";

/** Returns the class with this name. Errors: `invalidArgument` (no such class, or too few machines for it). */
export function checkStorageClass(
  tables: TableReader,
  name: string,
  context: Pick<DecideContext, "nodes">,
): Result<StorageClass, Refusal> {
  const storageClass = parseStorageClass(name);
  if (storageClass === undefined) {
    const names = listWords(storageClasses.toSorted());
    return refuseVerbatim("invalidArgument", `There is no such storage class. The classes are ${names}.`);
  }
  // A cluster on a single machine already keeps several replicas, and may return to that number or lower it.
  if (parityCountOf(storageClass) === 0 && replicaCountOf(storageClass) <= replicationOf(tables))
    return ok(storageClass);
  const machineCount = countMachines(placementNodes(tables, context).filter((node) => node.isActive));
  const machinesMin = machinesMinOf(storageClass);
  if (machineCount >= machinesMin) return ok(storageClass);
  return refuseVerbatim(
    "invalidArgument",
    `The class ${storageClass} requires ${machinesMin} machines, but the cluster has active nodes on only ${counted(machineCount, "machine")}. Nothing was changed. Add machines first.`,
  );
}

/** Changes the class of the cluster. Errors: `unavailable` (no cluster yet), and those of `checkStorageClass`. */
export function decideStorageClass(
  tables: TableReader,
  request: AdminCommandOf<"setStorageClass">,
  context: DecideContext,
): DecideResult {
  if (tables.get(clusterTable, []) === undefined) return notInitialised();
  const checked = checkStorageClass(tables, request.storageClass, context);
  if (!checked.ok) return checked;
  const events: DomainEvent[] = [];
  if (checked.value !== clusterClassOf(tables))
    events.push({ kind: "storageClassChanged", storageClass: checked.value });
  if (request.isImmediate) events.push(convertImmediately(tables, context.atMs));
  return ok({ events, outcome: {} });
}

/** Returns the event that lets all existing chunks be converted without the usual delay. */
export function convertImmediately(tables: TableReader, atMs: number): EventOf<"conversionChanged"> {
  const { isPaused } = readConversion(tables);
  const immediateThroughChunkId = readCounter(tables, "id:chunk");
  return { kind: "conversionChanged", isPaused, immediateThroughChunkId, immediateAtMs: atMs, isImmediate: true };
}

/** Pauses or resumes the conversion. */
export function decidePauseConversion(
  tables: TableReader,
  { isPaused }: AdminCommandOf<"pauseConversion">,
): DecideResult {
  const current = readConversion(tables);
  return current.isPaused === isPaused
    ? unchanged
    : decided({ kind: "conversionChanged", ...current, isPaused, isImmediate: false });
}

/** Stores the class of the cluster. */
export function onStorageClassChanged(tables: Tables, event: EventOf<"storageClassChanged">): void {
  const storageClass = must(parseStorageClass(event.storageClass), "only known classes are committed");
  const usesParity = parityCountOf(storageClass) > 0 || undefined;
  storeClusterClass(tables, { replication: replicaCountOf(storageClass), usesParity });
}
