import { HoldfastError } from "@holdfast/base";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { Extractions } from "./extractions.ts";
// `Extractions` loads this module on first use, and simulated time does not wait for the disk.
import "./leased-extraction.ts";

type Deps = ConstructorParameters<typeof Extractions>[0];

test("the gateway on the leader's machine claims an extraction after the others", async () => {
  const world = createSimWorld(7);
  const stop = new AbortController();
  const claimers: string[] = [];
  const gateways = ["beside the leader", "elsewhere"].map((name) => {
    const { timers, random } = world.machine(name).startProcess();
    const masters = {
      isBesideLeader: () => name === "beside the leader",
      queries: { getNextExtraction: async () => (claimers.includes(name) ? {} : { extractionId: 1n, order: {} }) },
      async execute() {
        claimers.push(name);
        throw new HoldfastError("precondition", "Another gateway was faster.");
      },
    };
    const feed = { listen: () => undefined, whenReady: async () => undefined };
    const config = { name, extractionsMax: 1 };
    return new Extractions({ config, masters, feed, timers, random, signal: stop.signal } as unknown as Deps);
  });
  expect(await world.runUntil(() => claimers.length === 2, 1000)).toBe(true);
  expect(claimers).toEqual(["elsewhere", "beside the leader"]);
  stop.abort();
  await world.settle(Promise.all(gateways.map((gateway) => gateway.stopped())), 1000);
});
