import { alignedInterval } from "../aligned-interval.ts";
import type { Rest } from "../ports/rest.ts";
import type { Timer } from "../ports/timers.ts";
import { MachineRest } from "../rest.ts";
import { createNodeClock } from "./node-clock.ts";

const clock = createNodeClock();

/** The `Rest` port of this process. All roles in the process share it, so the work of one keeps the others awake. */
export const processRest: Rest = new MachineRest(clock);

/** An `alignedInterval` that follows `processRest`, and that does not keep the process alive. */
export function backgroundInterval(intervalMs: number, callback: () => void, intervalAtRestMs?: number): Timer {
  const after = (delayMs: number, fire: () => void): Timer => {
    const handle = setTimeout(fire, delayMs).unref();
    return { cancel: () => clearTimeout(handle) };
  };
  return alignedInterval({ timers: { after }, clock, rest: processRest }, intervalMs, callback, intervalAtRestMs);
}
