/**
 * Restarts and replaces three machines in turn, trusting nothing but `/readyz`. CI covers the rule in
 * readiness/plan.test.ts, and the stop of one machine in health-port.process.test.ts.
 */
import { setTimeout as delay } from "node:timers/promises";
import { type EdgeClient, Lan, signIn, waitFor } from "@holdfast/tests-harness";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runLoad, type LoadResult } from "./rolling/balanced-load.ts";
import { gatewayPort, Pods } from "./rolling/pods.ts";
import { findLosses, type Acknowledged } from "./uploading-client.ts";

const missing = await Lan.missing();
if (missing !== undefined) console.log(`skipped: rolling restarts of machines (${missing})`);

const names = ["pod-0", "pod-1", "pod-2"];
const delayMsMax = 3000;
/** How long DNS caches keep giving the other machines an outdated answer. */
const staleMs = 5000;
const timeout = 900_000;

describe.skipIf(missing !== undefined)("three machines behind a load balancer", { timeout }, () => {
  let pods: Pods;
  const acknowledged: Acknowledged[] = [];
  const connect = (): Promise<EdgeClient> => signIn(`http://${pods.addressOf("pod-0")}:${gatewayPort}`);

  async function untilReady(name: string): Promise<void> {
    let last = "";
    const isReady = async (): Promise<boolean> => {
      const answer = await pods.readiness(name);
      if (answer !== last) console.log(`${new Date().toISOString()} ${name}: /readyz: ${answer}`);
      last = answer;
      return answer === "ready";
    };
    await waitFor(`${name} to be ready`, isReady, 300_000);
  }

  /** While the machine starts, its name first keeps the former address, then has none, and then gets the new one. */
  async function restart(name: string, whileStopped?: () => Promise<void>): Promise<void> {
    await pods.stop(name);
    await whileStopped?.();
    pods.machine(name).start();
    const updateRecord = async (): Promise<void> => {
      const isStarted = async () => !/no answer|is starting/.test(await pods.readiness(name));
      await waitFor(`${name} to start`, isStarted, 300_000);
      await delay(staleMs);
      await pods.setRecord(name, "none");
      await delay(staleMs);
      await pods.setRecord(name, "current");
    };
    await Promise.all([untilReady(name), updateRecord()]);
  }

  async function underLoad(work: () => Promise<void>): Promise<LoadResult> {
    const done = new AbortController();
    const load = runLoad(pods, (await connect()).token, done.signal);
    await work().finally(() => done.abort());
    const result = await load;
    acknowledged.push(...result.acknowledged);
    const slowest = result.requests.toSorted((left, right) => right.durationMs - left.durationMs).slice(0, 5);
    console.log(`${result.requests.length} requests, ${result.failures.length} failed. The slowest:`, slowest);
    expect(await findLosses(await connect(), acknowledged)).toEqual([]);
    return result;
  }

  beforeAll(async () => {
    pods = await Pods.create(names);
    for (const name of names) pods.machine(name).start();
    const isWaiting = async () => (await pods.readiness("pod-0")).includes("init");
    await waitFor("/readyz to ask for holdfast init", isWaiting, 300_000);
    await pods.init();
    await Promise.all(names.map(untilReady));
  }, timeout);

  afterAll(async () => {
    console.log(pods.log());
    await pods.destroy();
  });

  test("a rolling restart fails no request, and delays none by more than 3 s", async () => {
    const { failures, requests } = await underLoad(async () => {
      for (const name of names) await restart(name);
    });
    expect(failures).toEqual([]);
    expect(requests.filter(({ durationMs }) => durationMs > delayMsMax)).toEqual([]);
  });

  test("no acknowledged file is lost if each volume is emptied as soon as the previous machine is ready", async () => {
    const { failures } = await underLoad(async () => {
      for (const name of names) await restart(name, () => pods.machine(name).wipe());
    });
    expect(failures).toEqual([]);
  });

  test("all machines become ready again after they were stopped at the same time", async () => {
    await Promise.all(names.map((name) => restart(name)));
    expect(await findLosses(await connect(), acknowledged)).toEqual([]);
  });
});
