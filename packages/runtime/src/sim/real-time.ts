import { secondMs } from "@holdfast/base";
import type { SimWorld } from "./sim-world.ts";

/** Controls a simulated world that advances in real time. */
export interface RealTime {
  /** Stops advancing the world's time. Rejects with any error that a simulated process threw. */
  stop(): Promise<void>;
}

/**
 * Advances a simulated world in real time, so that something external, such as a socket or a browser, can interact with
 * the simulation. Such a run is not reproducible. An error in a simulated process becomes an unhandled rejection unless
 * `stop` is being awaited.
 */
export function followRealTime(world: SimWorld): RealTime {
  const { scheduler } = world;
  const aheadMs = scheduler.nowMs - performance.now();
  const realMs = (): number => performance.now() + aheadMs;
  let isStopped = false;
  let wake = (): void => undefined;
  const untilNext = (): Promise<void> =>
    new Promise((resolve) => {
      const waitMs = (scheduler.nextAtMs ?? Number.POSITIVE_INFINITY) - realMs();
      if (isStopped || waitMs <= 0) return resolve();
      const timer = setTimeout(resolve, Math.min(waitMs, secondMs));
      wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  const run = async (): Promise<void> => {
    while (!isStopped) {
      await scheduler.runFor(Math.max(0, realMs() - scheduler.nowMs));
      await untilNext();
    }
  };
  scheduler.onEarlier(() => wake());
  const running = run();
  return {
    stop: async () => {
      isStopped = true;
      scheduler.onEarlier(undefined);
      wake();
      await running;
    },
  };
}
