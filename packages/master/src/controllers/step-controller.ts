import { ok } from "@holdfast/base";
import type { Clock, KeyValueStore } from "@holdfast/runtime";
import type { Submitter } from "../application/submission.ts";
import type { Decision } from "../domain/kernel/decision.ts";
import { readerOf, type TableReader } from "../domain/store/tables.ts";
import type { Controller } from "./controller.ts";

export interface StepControllerOptions {
  readonly name: string;
  readonly intervalMs: number;
  readonly store: KeyValueStore;
  readonly submitter: Submitter;
  readonly clock: Clock;
  /** The next limited batch of work at this time; without events when nothing is left. Pure. */
  readonly decide: (tables: TableReader, atMs: number) => Decision;
}

/**
 * Creates a controller from a pure function that finds and decides its work. It first runs on the applied tables, so
 * steps without work submit nothing.
 */
export function createStepController(options: StepControllerOptions): Controller {
  const { name, intervalMs, store, submitter, clock, decide } = options;
  return {
    name,
    intervalMs,
    step: async (isLeading) => {
      while (isLeading()) {
        if (decide(readerOf(store), Math.floor(clock.wallMs())).events.length === 0) return;
        const result = await submitter.submit({
          actor: `controller:${name}`,
          decide: (tables, context) => ok(decide(tables, context.atMs)),
        });
        if (result.events.length === 0) return;
      }
    },
  };
}
