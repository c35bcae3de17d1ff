import { create } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { GetClusterStatusRequestSchema } from "@holdfast/proto/master/v1/status";
import { expect, test } from "vitest";
import { storeFile } from "../testing/calls.ts";
import { startSimulatedGateway } from "../testing/simulated-gateway.ts";
import { backUp } from "../testing/simulated-restore.ts";
import { once } from "./limits/incoming-bytes.ts";
import type { StoredFile } from "./write/file-commit.ts";

const sizeBytes = 5000;
const contentOf = (name: string) => Uint8Array.from({ length: sizeBytes }, (_, at) => at * name.charCodeAt(0));

async function start() {
  const simulated = await startSimulatedGateway({}, { wallMs: Date.UTC(2027, 0) });
  const { gateway, settle, scope, cluster } = simulated;
  const { caller } = await simulated.signIn();
  // A gateway is ready with two nodes, but the backup must include all three.
  while (cluster.nodes.some(({ running }) => !running?.node().nodeId)) await simulated.world.runFor(100);
  await simulated.world.runFor(1000);
  const eventKinds: string[] = [];
  cluster.onApplied(({ events }) => void eventKinds.push(...events.map(({ kind }) => kind)));
  const write = (name: string) => {
    const file = { parentId: 0n, name, conflict: ConflictPolicy.FAIL, lengthBytes: sizeBytes };
    return storeFile(gateway.files(caller, scope()), { ...file, source: once(contentOf(name)) });
  };
  return {
    ...simulated,
    caller,
    count: (kind: string) => eventKinds.filter((one) => one === kind).length,
    /** The first file gets a chunk of its own, and the others share a pack. */
    writeAll: (names: string) => settle(Promise.all(names.split("").map(write))),
    purge: (files: readonly StoredFile[]) =>
      settle(
        Promise.all(
          files.map(({ entryId }) => gateway.files(caller, scope()).remove({ id: entryId }, { isPermanent: true })),
        ),
      ),
    /** Returns each file's name if its content is correct, or else the kind of error. */
    async readEach(files: readonly StoredFile[]) {
      const outcomes: string[] = [];
      for (const { entryId, name } of files)
        try {
          const file = await settle(gateway.files(caller, scope()).open({ id: entryId }));
          const bytes = await simulated.readAll(file.read({ offsetBytes: 0, lengthBytes: sizeBytes }, scope()));
          outcomes.push(Buffer.from(bytes).equals(contentOf(name)) ? name : "other bytes");
        } catch (error) {
          outcomes.push((error as { kind: string }).kind);
        }
      return outcomes;
    },
    async emptyNodeTrashes() {
      for (const node of cluster.nodes) {
        const { disk } = must(node.process, "the node runs");
        for (const name of await settle(disk.list("/data/trash"))) await settle(disk.remove(`/data/trash/${name}`));
      }
    },
  };
}

test("a backup contains the files that were waiting for their pack, and the restored masters pack them", async () => {
  const simulated = await start();
  const { world, count, cluster, gateway, caller, scope, settle } = simulated;
  for (const node of cluster.nodes) node.kill();
  const bytes = contentOf("a").slice(0, 100);
  const target = { parentId: 0n, name: "a", conflict: ConflictPolicy.FAIL };
  const { entryId } = await settle(storeFile(gateway.files(caller, scope()), { ...target, source: once(bytes) }));
  await (
    await backUp(simulated)
  )();
  expect(count("extentsMoved")).toBe(0);
  cluster.start();
  expect(await world.runUntil(() => count("extentsMoved") > 0, 60_000)).toBe(true);
  const file = await settle(gateway.files(caller, scope()).open({ id: entryId }));
  expect([...(await simulated.readAll(file.read({ offsetBytes: 0, lengthBytes: 100 }, scope())))]).toEqual([...bytes]);
});

test("a restore from a backup alone finds files and their copies that have been compacted twice since", async () => {
  const simulated = await start();
  const { world, purge, count, gateway, caller, scope, masters } = simulated;
  const [, ...files] = await simulated.writeAll("_abcdefghi");
  const [original] = files.slice(-1);
  const copy = await simulated.settle(
    gateway.files(caller, scope()).copy({ id: original?.entryId ?? 0n }, { name: "i2" }),
  );
  const restore = await backUp(simulated);
  await purge(files.slice(0, 6));
  const [, ...later] = await simulated.writeAll("-stuvwxyz");
  await purge(later.slice(0, 5));
  await world.runFor(30_000);
  await purge([...later.slice(5), ...files.slice(6, 8)]);
  await world.runFor(30_000);
  expect(count("extentsMoved")).toBeGreaterThanOrEqual(2);
  await simulated.emptyNodeTrashes();

  await restore();
  await world.runFor(30_000);
  const untouched = [
    must(original, "there are files"),
    { ...must(original, "it is there"), entryId: copy.entry?.entryId ?? 0n },
  ];
  expect(await simulated.readEach(untouched)).toEqual(["i", "i"]);
  const { chunks } = await simulated.settle(masters.queries.getClusterStatus(create(GetClusterStatusRequestSchema)));
  expect(chunks).toMatchObject({ missing: 1n, under: 0n });
  expect(count("replicaSearchEnded")).toBe(1);
});

test("nodes recover the chunks that a restored backup needs from their trash", async () => {
  const simulated = await start();
  const files = await simulated.writeAll("abc");
  const restore = await backUp(simulated);
  await simulated.purge(files);
  await simulated.world.runFor(5000);
  expect(simulated.count("replicaTrimmed")).toBe(6);
  await restore();
  await simulated.world.runFor(20_000);
  expect(await simulated.readEach(files)).toEqual(["a", "b", "c"]);
});
