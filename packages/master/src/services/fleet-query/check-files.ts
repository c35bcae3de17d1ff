import { listFewWords, secondMs, toHex } from "@holdfast/base";
import { listNodes, replicasCount } from "@holdfast/domain/cluster";
import type { Random, Timers } from "@holdfast/runtime";
import type { Fleet } from "../fleet-service.ts";
import type { FleetRead } from "./fleet-read.ts";

const waitMsMax = 3 * secondMs;
const pollMs = 50;

export interface FileCheckPorts {
  readonly fleet: Pick<Fleet, "pollFileCheck">;
  readonly timers: Timers;
  readonly random: Random;
}

/**
 * Has the nodes look for missing files, so that a prediction counts only the replicas that exist. Returns a warning if
 * some nodes do not finish within a few seconds. Errors: `cancelled`.
 */
export async function checkFiles(
  { fleet, timers, random }: FileCheckPorts,
  { tables, observer, clock, signal }: FleetRead,
): Promise<readonly string[]> {
  const check = { checkId: toHex(random.bytes(8)), isFull: false };
  const untilMs = clock.monotonicMs() + waitMsMax;
  for (let pending = listNodes(tables).filter(replicasCount); ; await timers.sleep(pollMs, signal)) {
    pending = pending.filter(({ nodeId }) => !fleet.pollFileCheck(nodeId, check));
    if (pending.length === 0) return [];
    const mayAnswer = pending.some((node) => ["live", "unknown"].includes(observer.livenessOf(node)));
    if (!mayAnswer || clock.monotonicMs() >= untilMs)
      return [
        `The files on ${listFewWords(pending.map(({ name }) => name))} could not be checked just now. This prediction assumes that none of them is missing.`,
      ];
  }
}
