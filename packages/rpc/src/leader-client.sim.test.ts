import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import { ChunkControlService, StatChunkRequestSchema, StatChunkResponseSchema } from "@holdfast/proto/chunk/v1/chunk";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { createLeaderCaller } from "./leader-client.ts";
import { versionMismatch } from "./protocol-version.ts";
import { serve } from "./service.ts";
import { createSimNetwork } from "./sim/sim-network.ts";

const addresses = ["m1:7000", "m2:7000", "m3:7000"];

/** Three masters. `leader.name` leads; the others redirect to it if `isHinting`. All requests are recorded. */
function cluster(seed: string) {
  const world = createSimWorld(seed);
  const hub = createSimNetwork(world);
  const state = { leader: "m1", isHinting: true, refusal: undefined as HoldfastError | undefined };
  const asked: { readonly master: string; readonly requestId: string }[] = [];
  const startMaster = async (name: string): Promise<void> => {
    const network = hub.forProcess(world.machine(name).startProcess());
    await network.listen(`${name}:7000`, [
      serve(ChunkControlService, {
        getNodeStatus: () => Promise.reject(new HoldfastError("internal", "not asked for here")),
        statChunk: async (_request, context) => {
          asked.push({ master: name, requestId: context.requestId });
          const hint = state.isHinting ? { leaderAddress: `${state.leader}:7000` } : {};
          if (state.leader !== name) throw new HoldfastError("notLeader", `${name} does not lead`, hint);
          if (state.refusal !== undefined) throw state.refusal;
          return create(StatChunkResponseSchema, { isPresent: true });
        },
      }),
    ]);
  };
  const process = world.machine("gateway").startProcess();
  const caller = createLeaderCaller({
    addresses,
    network: hub.forProcess(process),
    timers: process.timers,
    random: process.random,
    clock: process.clock,
  });
  const ask = (limits: { timeoutMs?: number; signal?: AbortSignal; requestId?: string } = {}) =>
    world.settle(
      caller.call(
        ChunkControlService,
        (client, options) => client.statChunk(create(StatChunkRequestSchema), options),
        limits,
      ),
      100_000,
    );
  return { world, hub, state, asked, startMaster, caller, ask };
}

test("follows a redirect with the same request id, and keeps using that leader", async () => {
  const { state, asked, startMaster, ask } = cluster("hint");
  for (const name of ["m1", "m2", "m3"]) await startMaster(name);
  state.leader = "m3";
  expect((await ask({ requestId: "r" })).isPresent).toBe(true);
  await ask({ requestId: "s" });
  expect(asked).toEqual([
    { master: "m1", requestId: "r" },
    { master: "m3", requestId: "r" },
    { master: "m3", requestId: "s" },
  ]);
});

test("finds the leader without hints, skipping a dead master", async () => {
  const { state, asked, startMaster, ask } = cluster("no hint");
  for (const name of ["m2", "m3"]) await startMaster(name);
  state.leader = "m3";
  state.isHinting = false;
  expect((await ask()).isPresent).toBe(true);
  expect(asked.map(({ master }) => master)).toEqual(["m2", "m3"]);
});

test("finds the new leader although a hint names a dead leader", async () => {
  const { world, state, startMaster, ask, caller } = cluster("dead");
  for (const name of ["m1", "m2", "m3"]) await startMaster(name);
  state.leader = "m2";
  await ask();
  expect(caller.leaderAddress()).toBe("m2:7000");
  world.machine("m2").powerCut();
  const waiting = ask();
  world.scheduler.schedule(600, "election", () => {
    state.leader = "m3";
  });
  expect((await waiting).isPresent).toBe(true);
  expect(world.nowMs()).toBeLessThan(3000);
});

test("a refusal of the leader is not retried", async () => {
  const { state, asked, startMaster, ask } = cluster("refusal");
  for (const name of ["m1", "m2", "m3"]) await startMaster(name);
  state.refusal = new HoldfastError("nameTaken", "there is one already");
  await expect(ask()).rejects.toMatchObject({ kind: "nameTaken" });
  expect(asked.length).toBe(1);
});

test("gives up with the last error at the deadline, and immediately when cancelled", async () => {
  const { world, ask } = cluster("nobody");
  await expect(ask({ timeoutMs: 2000 })).rejects.toMatchObject({ kind: "unavailable" });
  expect(world.nowMs()).toBeGreaterThan(1000);
  expect(world.nowMs()).toBeLessThanOrEqual(2000);
  const controller = new AbortController();
  const startMs = world.nowMs();
  world.scheduler.schedule(300, "give up", () => controller.abort());
  await expect(ask({ signal: controller.signal })).rejects.toMatchObject({ kind: "cancelled" });
  expect(world.nowMs() - startMs).toBeLessThan(400);
});

test("reports the leader's error rather than later redirects from followers", async () => {
  for (let timeoutMs = 1000; timeoutMs < 1400; timeoutMs += 50) {
    const { state, startMaster, ask } = cluster(`reason ${timeoutMs}`);
    for (const name of ["m1", "m2", "m3"]) await startMaster(name);
    state.refusal = new HoldfastError("unavailable", "1 of 2 nodes");
    await expect(ask({ timeoutMs })).rejects.toMatchObject({ kind: "unavailable", message: "1 of 2 nodes" });
  }
});

test("an unreachable leader delays a request by no more than one attempt", async () => {
  const { world, hub, state, startMaster, ask } = cluster("cut off");
  for (const name of ["m1", "m2", "m3"]) await startMaster(name);
  await ask();
  hub.partition(["m1"], ["m2", "m3", "gateway"]);
  state.leader = "m2";
  const startMs = world.nowMs();
  expect((await ask()).isPresent).toBe(true);
  expect(world.nowMs() - startMs).toBeLessThan(6000);
});

test.each(addresses)("%s is not asked twice in a row when it does not answer", (leader) => {
  const { caller } = cluster("next");
  caller.learn(leader);
  const asked = caller.leaderAddress();
  caller.learn(undefined);
  expect(caller.leaderAddress()).not.toBe(asked);
});

test("reports a version mismatch rather than the masters that are offline", async () => {
  const { state, startMaster, ask } = cluster("versions");
  await startMaster("m1");
  state.refusal = versionMismatch();
  for (const timeoutMs of [1000, 1100, 1200, 1300])
    await expect(ask({ timeoutMs })).rejects.toMatchObject({ kind: "unavailable", reason: "VersionMismatch" });
});
