import { isHoldfastError } from "@holdfast/base";
import type { GetOverviewResponse } from "@holdfast/proto/machines/v1/machines";
import { useEffect, useState } from "react";
import { delay } from "../../lib/time.ts";
import { admin, fleetQueries, overviewQueries } from "./admin-client.ts";
import { fleetFromWire, weaknessesFromWire, type Fleet, type Weakness } from "./model/fleet.ts";
import type { LocalNode } from "./model/local-nodes.ts";
import { samplesFromWire, withSamples, type Sample } from "./model/history.ts";

const fleetMs = 1000;
const historyMs = 2000;
const weakestMs = 10_000;
const localMs = 3000;

/** Loads tasks, drills, balancing and join tokens every second. */
export function useFleet(): Fleet | undefined {
  const [fleet, setFleet] = useState<Fleet>();
  useRepeated(async (signal) => setFleet(fleetFromWire(await fleetQueries.getFleet({}, { signal }))), fleetMs);
  return fleet;
}

/** Loads the machines, what can fail and what needs somebody, every second. */
export function useOverview(): GetOverviewResponse | undefined {
  const [overview, setOverview] = useState<GetOverviewResponse>();
  useRepeated(async (signal) => setOverview(await overviewQueries.getOverview({}, { signal })), fleetMs);
  return overview;
}

/** Loads the recent history; later requests only fetch new samples. */
export function useHistory(): readonly Sample[] {
  const [samples, setSamples] = useState<readonly Sample[]>([]);
  useRepeated(async (signal, memory) => {
    const fresh = samplesFromWire(await fleetQueries.getHistory({ afterMs: BigInt(memory.afterMs) }, { signal }));
    memory.afterMs = fresh.at(-1)?.atMs ?? memory.afterMs;
    setSamples((kept) => withSamples(kept, fresh));
  }, historyMs);
  return samples;
}

export function useWeakest(): readonly Weakness[] {
  const [points, setPoints] = useState<readonly Weakness[]>([]);
  useRepeated(
    async (signal) => setPoints(weaknessesFromWire(await fleetQueries.getWeakest({}, { signal }))),
    weakestMs,
  );
  return points;
}

/** Undefined if the cluster was not started by `npm start`. */
export function useLocalNodes(): readonly LocalNode[] | undefined {
  const [nodes, setNodes] = useState<readonly LocalNode[]>();
  useRepeated(async (signal) => {
    const answer = await admin.listLocalNodes({}, { signal });
    setNodes(answer.isAvailable ? answer.nodes : undefined);
  }, localMs);
  return nodes;
}

/**
 * Runs `look` every `intervalMs` while the page is open. Errors are ignored, because the status stream reports a lost
 * connection; only missing permission stops it.
 */
function useRepeated(
  look: (signal: AbortSignal, memory: { afterMs: number }) => Promise<void>,
  intervalMs: number,
): void {
  useEffect(() => {
    const stopped = new AbortController();
    const memory = { afterMs: 0 };
    const repeat = async () => {
      for (; !stopped.signal.aborted; await delay(intervalMs, stopped.signal)) {
        try {
          await look(stopped.signal, memory);
        } catch (thrown) {
          if (isHoldfastError(thrown, "denied", "unauthenticated")) return;
        }
      }
    };
    void repeat();
    return () => stopped.abort();
  }, [intervalMs]);
}
