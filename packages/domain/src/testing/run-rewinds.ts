/** Runs the rewind controller on a `DomainWorld`. */
import { controllerActor, must } from "@holdfast/base";
import { controllerRules, decideStep } from "../features.ts";
import { decideContinueRewind } from "../history/rewind/decide.ts";
import type { ControllerRules } from "../kernel/feature.ts";
import type { TableReader } from "../store/tables.ts";
import type { DomainWorld } from "./domain-world.ts";

interface StepOptions {
  /** A low value makes the steps short, so that they end in many different places. */
  readonly costMax?: number | undefined;
  readonly isDiskLow?: boolean;
  /** The tables that the step reads, if a test wants to observe the reads. */
  readonly tables?: TableReader;
}

/** Makes one step of a running rewind. Returns false if there was nothing to do. */
export function stepRewind(world: DomainWorld, options: StepOptions = {}): boolean {
  const { costMax, isDiskLow = false, tables = world.tables } = options;
  const rules: ControllerRules = {
    ...must(controllerRules.get("rewind"), "the controller is declared"),
    decide: (now, context) => decideContinueRewind(now, context, costMax),
  };
  const decision = decideStep(tables, rules, { atMs: world.atMs, isDiskLow });
  if (decision.events.length === 0) return false;
  const { actor } = world;
  world.actor = controllerActor("rewind");
  world.apply(decision);
  world.actor = actor;
  return true;
}

/** Continues all rewinds until they have ended, and returns the number of steps. */
export function finishRewinds(world: DomainWorld, options: StepOptions = {}): number {
  let stepCount = 0;
  while (stepRewind(world, options)) if (++stepCount > 20_000) throw new Error("The rewind does not end.");
  return stepCount;
}
