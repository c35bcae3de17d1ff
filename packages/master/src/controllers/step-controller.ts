import { controllerActor, isHoldfastError, ok } from "@holdfast/base";
import type { BatchTime, Decision } from "@holdfast/domain/kernel";
import { stepReader, type TableReader } from "@holdfast/domain/store";
import { untilWoken, type Clock, type KeyValueStore } from "@holdfast/runtime";
import type { Submitter } from "../application/submission.ts";
import { StatelessStepError, type Controller } from "./controller.ts";

export interface StepControllerOptions {
  readonly name: string;
  readonly intervalMs: number;
  readonly store: KeyValueStore;
  readonly submitter: Submitter;
  readonly clock: Clock;
  /** Decides the next bounded batch of work, or returns no events if nothing is left. It must be pure. */
  readonly decide: (tables: TableReader, time: BatchTime) => Decision;
  /** Returns whether `decide` would find work. By default, `decide` itself is tried. */
  readonly hasWork?: (tables: TableReader, atMs: number) => boolean;
  /**
   * Returns the leader time at which `decide` will find work even if the tables do not change. If this option is
   * omitted, only a change to the tables wakes the controller.
   */
  readonly dueAtMs?: (tables: TableReader) => number;
}

/**
 * Creates a controller from a pure function that finds work and decides its events. The function is first tried on the
 * applied tables, so that nothing is submitted if there is no work.
 */
export function createStepController(options: StepControllerOptions): Controller {
  const { name, intervalMs, store, submitter, clock, decide, dueAtMs } = options;
  const { hasWork = (tables, atMs) => decide(tables, { atMs }).events.length > 0 } = options;
  const work: Controller["step"] = async (isLeading) => {
    while (isLeading()) {
      const nowMs = Math.floor(clock.wallMs());
      const applied = stepReader(store);
      if (!hasWork(applied, nowMs)) return (dueAtMs?.(applied) ?? untilWoken) - nowMs;
      const result = await submitter.submit({
        actor: controllerActor(name),
        decide: (tables, context) => ok(decide(tables, context)),
      });
      if (result.events.length === 0) break;
    }
    return 0;
  };
  const classify = (error: unknown): never => {
    throw isHoldfastError(error) ? error : new StatelessStepError(String(error), { cause: error });
  };
  return { name, intervalMs, step: (isLeading) => work(isLeading).catch(classify) };
}
