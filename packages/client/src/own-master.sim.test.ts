import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import {
  GetEntryRequestSchema,
  GetEntryResponseSchema,
  ListFolderRequestSchema,
  ListFolderResponseSchema,
} from "@holdfast/proto/master/v1/entries";
import { QueryService } from "@holdfast/proto/master/v1/queries";
import { GetMasterStatusResponseSchema } from "@holdfast/proto/master/v1/status";
import { WatchResponseSchema, WatchService } from "@holdfast/proto/master/v1/watch";
import { serve, type ServiceHandlers } from "@holdfast/rpc";
import { createSimNetwork } from "@holdfast/rpc/sim";
import { createSimWorld } from "@holdfast/runtime/sim";
import { describe, expect, it } from "vitest";
import { createMasterClient } from "./master-client.ts";

/** Master 1 leads, and master 2 is the client's own. Each answers with its number as the index. */
async function begin(ownAddresses = ["m2:6000"]) {
  const world = createSimWorld(1);
  const hub = createSimNetwork(world);
  const own = { hasLease: true, isCurrent: true, checks: 0 };
  const watched: number[] = [];
  for (const id of [1, 2]) {
    const answer = () => {
      if (id === 2 && !own.hasLease) throw new HoldfastError("notLeader", "no lease", { leaderAddress: "m1:6000" });
      return { index: BigInt(id), snapshotId: BigInt(id) };
    };
    const queries = {
      getMasterStatus: async () => {
        own.checks++;
        return create(GetMasterStatusResponseSchema, { isReadyLeader: id === 1, isCurrent: own.isCurrent });
      },
      getEntry: async () => create(GetEntryResponseSchema, { index: answer().index }),
      listFolder: async () => create(ListFolderResponseSchema, answer()),
    } as unknown as ServiceHandlers<typeof QueryService>;
    const watch: ServiceHandlers<typeof WatchService> = {
      claimGatewayName: () => expect.unreachable("the client claims no name"),
      keepAwake: () => expect.unreachable("the client claims no name"),
      async *watch({ fromIndex }, { signal }) {
        watched.push(id);
        if (fromIndex === 0n) yield create(WatchResponseSchema, { index: 1n });
        await new Promise((end) => signal.addEventListener("abort", end));
      },
    };
    const network = hub.forProcess(world.machine(`m${id}`).startProcess());
    await world.settle(network.listen(`m${id}:6000`, [serve(QueryService, queries), serve(WatchService, watch)]), 100);
  }
  const process = world.machine("gateway").startProcess();
  const { clock, timers, random } = process;
  const addresses = { addresses: ["m1:6000", "m2:6000"], ownAddresses: () => ownAddresses };
  const client = createMasterClient({ ...addresses, network: hub.forProcess(process), clock, timers, random });
  const answerer = async (atLeastIndex = 0n, limitMs = 10): Promise<bigint> =>
    (await world.settle(client.queries.getEntry(create(GetEntryRequestSchema, { atLeastIndex })), limitMs)).index;
  const startWatch = (): void => {
    const changes = client.watch(0n, new AbortController().signal)[Symbol.asyncIterator]();
    void changes.next().then(() => changes.next());
  };
  return { world, client, own, watched, answerer, startWatch };
}

describe("a client with a master on its own machine", () => {
  it("reads there, unless that master has no lease or would not need one", async () => {
    const { own, answerer } = await begin();
    expect(await answerer()).toBe(2n);
    expect(await answerer(5n)).toBe(1n);
    own.hasLease = false;
    expect(await answerer()).toBe(1n);
  });

  it.each([
    [["m1:6000"], true],
    [["m2:6000"], false],
    [["m1:6000", "m2:6000"], false],
    [[], false],
  ])("knows whether work could move away from the leader's machine, with %j", async (ownAddresses, isBeside) => {
    const { client, answerer } = await begin(ownAddresses);
    await answerer(5n);
    expect(client.isBesideLeader()).toBe(isBeside);
  });

  it("waits less than a second for that master if it hangs, and only once", async () => {
    const { world, answerer } = await begin();
    await answerer();
    world.machine("m2").pause();
    expect(await answerer(0n, 800)).toBe(1n);
    expect(await answerer()).toBe(1n);
    world.machine("m2").resume();
    await world.runFor(800);
    expect(await answerer()).toBe(2n);
  });

  it("finishes a listing at the master that began it", async () => {
    const { world, client, own } = await begin();
    const page = (snapshotId?: bigint) =>
      world.settle(client.queries.listFolder(create(ListFolderRequestSchema, { snapshotId })), 10);
    own.hasLease = false;
    const first = await page();
    own.hasLease = true;
    expect((await page(first.snapshotId)).index).toBe(1n);
    expect((await page((await page()).snapshotId)).index).toBe(2n);
  });

  it.each(["is cut off", "hangs"])("watches the leader within a second if that master %s", async (trouble) => {
    const { world, own, watched, startWatch } = await begin();
    startWatch();
    await world.runFor(100);
    expect(watched).toEqual([1, 2]);
    if (trouble === "hangs") world.machine("m2").pause();
    else own.isCurrent = false;
    await world.runFor(760);
    expect(watched).toEqual([1, 2, 1]);
  });

  it("stops checking that master when it is idle, and watches the leader instead", async () => {
    const { world, own, watched, startWatch } = await begin();
    startWatch();
    await world.runFor(11_000);
    own.checks = 0;
    await world.runFor(60_000);
    expect([own.checks, watched]).toEqual([0, [1, 2, 1]]);
  });
});
