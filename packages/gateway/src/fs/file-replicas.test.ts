import { describeReplicas, must } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { expect, test } from "vitest";
import { storeFile } from "../testing/calls.ts";
import { startSimulatedGateway } from "../testing/simulated-gateway.ts";
import { once } from "./limits/incoming-bytes.ts";

test("a file's replica list covers the running nodes, with the verification times that the nodes report", async () => {
  const { gateway, settle, scope, signIn, world, cluster, process } = await startSimulatedGateway();
  const { caller } = await signIn();
  const store = async (name: string, sizeBytes: number) => {
    const file = { parentId: 0n, name, conflict: ConflictPolicy.FAIL, source: once(new Uint8Array(sizeBytes)) };
    return (await settle(storeFile(gateway.files(caller, scope()), file))).entryId;
  };
  const replicasOf = (entryId: bigint) => settle(gateway.files(caller, scope()).replicas(entryId));
  const ageOf = async (entryId: bigint) => process.clock.wallMs() - Number((await replicasOf(entryId)).verifiedAtMs);
  const textOf = async (entryId: bigint) => describeReplicas(await replicasOf(entryId), process.clock.wallMs()).text;

  const early = await store("early", 150_000);
  await world.runFor(10_000);
  const late = await store("late", 150_000);
  await world.runFor(1500);
  expect(await textOf(await store("note", 10))).toBe("Stored on the masters");
  expect(await textOf(early)).toBe("3 replicas, checked just now");
  expect(await ageOf(early)).toBeGreaterThan(await ageOf(late));
  expect(await ageOf(late)).toBeLessThan(2000);

  must(cluster.nodes[0], "a node").kill();
  expect(await textOf(late)).toBe("3 replicas, last check unknown");
  await world.runFor(15_000);
  expect(await textOf(late)).toBe("Only 2 of 3 replicas, checked just now");
  expect(await replicasOf(late)).toMatchObject({
    shortChunkCount: 3,
    nodes: [{ name: "node-1", chunkCount: 3, isAway: true }, { isAway: false }, { isAway: false }],
  });

  for (const node of cluster.nodes.slice(1)) node.kill();
  await world.runFor(15_000);
  expect(await textOf(late)).toBe("Unavailable: the nodes that store it are offline");

  // The restarted nodes have forgotten when they wrote the replicas, so only a scrub can supply a time.
  for (const node of cluster.nodes) node.start();
  await world.runFor(5000);
  expect(await textOf(late)).toBe("3 replicas, checked just now");
});
