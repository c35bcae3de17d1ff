import { create } from "@bufbuild/protobuf";
import { HoldfastError, must } from "@holdfast/base";
import { createMasterClient } from "@holdfast/client";
import { CreateFolderSchema, PurgeEntrySchema } from "@holdfast/proto/master/v1/entries";
import type { CallOptions, Network } from "@holdfast/rpc";
import { expect, test } from "vitest";
import { clusterOf, userOf } from "../../test/sim-files.ts";
import { addressOf } from "../../test/sim-masters.ts";
import { principalOfUser } from "../testing/wire-principal.ts";

type Method = (request: object, options: CallOptions) => Promise<unknown>;

const timedOut = new HoldfastError("deadline", "The master did not answer in time.");

/** Starts three masters with the folder "a", and a client whose next request the network can delay. */
async function start(methodName: "execute" | "executeGroup") {
  const { cluster } = await clusterOf(1);
  const { userId, parentId } = await userOf(cluster);
  const { process, network } = cluster.processOn("gateway");
  let delay: PromiseWithResolvers<void> | undefined;
  let lateAnswer: Promise<unknown> | undefined;
  const client = (...target: Parameters<Network["client"]>) => {
    const methods = network.client(...target) as unknown as Record<string, Method>;
    const delayed: Method = (request, options) => {
      const send = () => must(methods[methodName], "the service has the method")(request, options);
      if (delay === undefined || lateAnswer !== undefined) return send();
      lateAnswer = delay.promise.then(send);
      const timeout = process.timers.sleep(options.timeoutMs ?? 0).then(() => Promise.reject(timedOut));
      return Promise.race([lateAnswer, timeout]);
    };
    return { ...methods, [methodName]: delayed };
  };
  const { clock, timers, random } = process;
  const addresses = cluster.ids.map(addressOf);
  const masters = createMasterClient({ addresses, network: { ...network, client } as Network, clock, timers, random });
  const command = { case: "createFolder", value: create(CreateFolderSchema, { userId, parentId, name: "a" }) } as const;
  const principal = must(principalOfUser({ userId }), "the user has an id");
  const createFolder = async (requestId: string): Promise<bigint> => {
    const options = { requestId, actor: `user:${userId}`, principal, signal: new AbortController().signal };
    const [result] = await (methodName === "execute"
      ? masters.execute(command, options).then((done) => [done])
      : masters.executeGroup([{ command, options }], undefined, options));
    if (result instanceof Error) throw result;
    return must(result?.outcome, "the folder was created").entryId;
  };
  const settle = <T>(promise: Promise<T>): Promise<T> => cluster.world.settle(promise, 60_000);
  const entryId = await settle(createFolder("first"));
  return {
    cluster,
    settle,
    createFolder,
    deleteFolder: () => cluster.execute({ case: "purgeEntry", value: create(PurgeEntrySchema, { userId, entryId }) }),
    delayNextRequest: () => void (delay = Promise.withResolvers()),
    /** Delivers the delayed request, and gives its sender time to react to the answer. */
    async deliver(): Promise<void> {
      delay?.resolve();
      await settle(must(lateAnswer, "a request was delayed"));
      await cluster.world.runFor(1000);
    },
  };
}

test.each(["execute", "executeGroup"] as const)(
  "an attempt of %s that reaches the leader after its retry was refused changes nothing",
  async (methodName) => {
    const { settle, createFolder, deleteFolder, delayNextRequest, deliver } = await start(methodName);
    delayNextRequest();
    await expect(settle(createFolder("refused"))).rejects.toMatchObject({ kind: "nameTaken" });
    await deleteFolder();
    await deliver();
    expect(await settle(createFolder("last"))).toBeGreaterThan(0n);
  },
);

test("an attempt that reaches a former leader after it has been elected again changes nothing", async () => {
  const { cluster, settle, createFolder, deleteFolder, delayNextRequest, deliver } = await start("execute");
  const former = await cluster.leader();
  const electAnother = async (): Promise<number> => {
    const { id } = await cluster.leader();
    cluster.crash(id);
    const successor = await cluster.leader();
    await cluster.start(id);
    await cluster.settled();
    return successor.id;
  };
  let leaderId = await electAnother();
  delayNextRequest();
  await expect(settle(createFolder("refused"))).rejects.toMatchObject({ kind: "nameTaken" });
  await deleteFolder();
  while (leaderId !== former.id) leaderId = await electAnother();
  await deliver();
  expect(await settle(createFolder("last"))).toBeGreaterThan(0n);
});
