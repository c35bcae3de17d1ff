import { HoldfastError, must } from "@holdfast/base";
import type { Decision } from "@holdfast/domain/kernel";
import { createRecordingLogger } from "@holdfast/observability";
import { untilWoken } from "@holdfast/runtime";
import { createSimWorld } from "@holdfast/runtime/sim";
import { describe, expect, test } from "vitest";
import { TestMaster } from "../testing/test-master.ts";
import { ControllerRunner, type Controller } from "./controller.ts";
import { planGarbage } from "./garbage/plan.ts";
import { createStepController } from "./step-controller.ts";

describe("ControllerRunner", () => {
  function runnerOf(step: Controller["step"], ...others: Controller[]) {
    const world = createSimWorld(1);
    const logger = createRecordingLogger();
    const { timers, clock } = world.machine("m").startProcess();
    const controllers = [{ name: "test", intervalMs: 100, step }, ...others];
    const failingTasks = new Map<string, string>();
    const runner = new ControllerRunner({ controllers, timers, clock, logger, failingTasks });
    return { runner, world, logger, failingTasks };
  }

  test("a controller that has failed for five minutes is reported until a step succeeds", async () => {
    const { runner, world, failingTasks } = runnerOf(async () => {
      if (world.nowMs() < 310_000) throw new HoldfastError("unavailable", "no answer");
      return untilWoken;
    });
    runner.start();
    await world.runFor(295_000);
    expect(failingTasks.size).toBe(0);
    await world.runFor(10_000);
    expect([...failingTasks]).toEqual([["test", "no answer"]]);
    await world.runFor(10_000);
    expect(failingTasks.size).toBe(0);
  });

  test("the first step runs at once; steps never overlap and are separated by pauses", async () => {
    let running = 0;
    const starts: number[] = [];
    const { runner, world } = runnerOf(async () => {
      running += 1;
      expect(running).toBe(1);
      starts.push(world.nowMs());
      await world.machine("m").startProcess().timers.sleep(250);
      running -= 1;
      return 0;
    });
    runner.start();
    await world.runFor(1000);
    expect(starts).toEqual([0, 350, 700]);
  });

  test("a change of the tables wakes all controllers, an observation only those that use them", async () => {
    const steps: string[] = [];
    const stepOf = (name: string) => async () => (steps.push(name), untilWoken);
    const observer = { name: "observer", intervalMs: 100, usesObservations: true, step: stepOf("observer") };
    const { runner, world } = runnerOf(stepOf("plain"), observer);
    const stepsAfter = async (change: () => void) => {
      change();
      await world.runFor(60_000);
      return steps.splice(0);
    };
    expect(await stepsAfter(() => runner.wakeAll())).toEqual([]);
    expect(await stepsAfter(() => runner.start())).toEqual(["plain", "observer"]);
    expect(await stepsAfter(() => runner.wakeObservers())).toEqual(["observer"]);
    expect(await stepsAfter(() => runner.wakeAll())).toEqual(["plain", "observer"]);
  });

  test("a bug in the decision of a step is logged as an error, and does not end the leader", async () => {
    const { store, handler: submitter, clock } = new TestMaster();
    const decide = () => must<Decision>(undefined, "the tables are as expected");
    const { step } = createStepController({ name: "test", intervalMs: 100, store, submitter, clock, decide });
    const { runner, world, logger } = runnerOf(step);
    runner.start();
    await world.runFor(61_000);
    expect(logger.records.map(({ event }) => event)).toEqual(["controller.step_crashed", "controller.step_crashed"]);
  });

  test("a refused step is logged and retried; the end of leadership stops all steps, and a running one can see it", async () => {
    let stepCount = 0;
    const seen: boolean[] = [];
    const { runner, world, logger } = runnerOf(async (isLeading) => {
      stepCount += 1;
      if (stepCount === 1) throw new HoldfastError("tooBusy", "busy");
      await world.machine("m").startProcess().timers.sleep(500);
      seen.push(isLeading());
      return 0;
    });
    runner.start();
    await world.runFor(300);
    expect(stepCount).toBe(2);
    expect(logger.records.map((record) => record.event)).toEqual(["controller.step_failed"]);
    runner.stop();
    await world.runFor(2000);
    expect([stepCount, seen]).toEqual([2, [false]]);
    runner.start();
    await world.runFor(10);
    expect(stepCount).toBe(3);
  });
});

describe("planGarbage", () => {
  test("released chunks come first, granted ones only after they expired, and a batch is limited", () => {
    const granted = [
      { chunkId: 7, expiresAtMs: 100 },
      { chunkId: 8, expiresAtMs: 101 },
    ];
    const view = { garbageChunkIds: [3, 4], granted, nowMs: 100, chunksMax: 10 };
    expect(planGarbage(view)).toEqual([3, 4, 7]);
    expect(planGarbage({ ...view, chunksMax: 2 })).toEqual([3, 4]);
    expect(planGarbage({ ...view, nowMs: 99 })).toEqual([3, 4]);
  });
});
