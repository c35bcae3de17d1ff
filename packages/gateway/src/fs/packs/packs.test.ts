import { create } from "@bufbuild/protobuf";
import { must, packIndexBytes } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { GetClusterStatusRequestSchema } from "@holdfast/proto/master/v1/status";
import { expect, test } from "vitest";
import { findPath } from "../../../../../tests/simulation/src/checkers/chunk-files.ts";
import { storeFile } from "../../testing/calls.ts";
import { startSimulatedGateway } from "../../testing/simulated-gateway.ts";
import { once } from "../limits/incoming-bytes.ts";
import type { StoredFile } from "../write/file-commit.ts";

const sizeBytes = 5000;
const contentOf = (name: string) => Uint8Array.from({ length: sizeBytes }, (_, at) => at * name.charCodeAt(0));

async function start(config: Parameters<typeof startSimulatedGateway>[0] = {}) {
  const simulated = await startSimulatedGateway(config);
  const { gateway, settle, scope, cluster } = simulated;
  const { caller } = await simulated.signIn();
  const batches: string[][] = [];
  cluster.onApplied(({ events }) => void batches.push(events.map(({ kind }) => kind)));
  const write = (name: string, own = scope()) => {
    const file = { parentId: 0n, name, conflict: ConflictPolicy.FAIL, lengthBytes: sizeBytes };
    return storeFile(gateway.files(caller, own), { ...file, source: once(contentOf(name)) });
  };
  const open = ({ entryId }: StoredFile) => settle(gateway.files(caller, scope()).open({ id: entryId }));
  return {
    ...simulated,
    write,
    open,
    /** Fills the disks of these machines, as other software could. */
    fillDisks: async (hosts: readonly Pick<(typeof cluster.nodes)[number], "machine">[], leftBytes: number) => {
      for (const {
        machine: { disk },
      } of hosts)
        disk.foreignBytes = disk.capacityBytes - disk.data.usedBytes() - leftBytes;
      await simulated.world.runFor(7000);
    },
    status: () => settle(simulated.masters.queries.getClusterStatus(create(GetClusterStatusRequestSchema), scope())),
    writeAll: (names: string) => settle(Promise.all(names.split("").map((name) => write(name)))),
    outcomes: (writes: readonly Promise<StoredFile>[]) =>
      settle(
        Promise.all(
          writes.map((one) =>
            one.then(
              ({ name }) => name,
              ({ kind }: { kind: string }) => kind,
            ),
          ),
        ),
      ),
    read: async (file: StoredFile, range = { offsetBytes: 0, lengthBytes: sizeBytes }) =>
      simulated.readAll((await open(file)).read(range, scope())),
    purge: (files: readonly StoredFile[]) =>
      settle(
        Promise.all(
          files.map(({ entryId }) => gateway.files(caller, scope()).remove({ id: entryId }, { isPermanent: true })),
        ),
      ),
    /** Counts the events of one kind in each log entry, and omits the entries without such events. */
    perEntry: (kind: string) => batches.map((kinds) => kinds.filter((one) => one === kind).length).filter(Boolean),
  };
}

test("the first file is written alone, and the files queued behind it share a chunk and a log entry", async () => {
  const { writeAll, perEntry, read } = await start();
  const files = await writeAll("abcdef");
  expect(perEntry("versionCommitted")).toEqual([1, 5]);
  expect(perEntry("chunkPlaced")).toEqual([1, 1]);
  for (const file of files) {
    expect(await read(file)).toEqual(contentOf(file.name));
    expect(await read(file, { offsetBytes: 7, lengthBytes: 9 })).toEqual(contentOf(file.name).subarray(7, 16));
  }
});

test("a pack is never larger than a chunk", async () => {
  const { writeAll, perEntry } = await start();
  await writeAll("abcdefghijklmnopqrst");
  expect(perEntry("versionCommitted").toSorted((a, b) => a - b)).toEqual([1, 6, 13]);
});

test("each file of a group has its own refusal, cancellation and request id", async () => {
  const { write, outcomes, scope, perEntry } = await start();
  const [repeated, leaving] = [scope(), new AbortController()];
  const writes = [
    write("a"),
    write("a"),
    write("b"),
    write("b"),
    write("c", scope(leaving.signal)),
    write("d", repeated),
  ];
  void writes[0]?.then(() => leaving.abort());
  expect(await outcomes(writes)).toEqual(["a", "nameTaken", "b", "nameTaken", "cancelled", "d"]);
  expect(await outcomes([write("e"), write("d", repeated), write("c")])).toEqual(["e", "d", "c"]);
  // The three log entries contain a, then b and d, then e and c. The retry of d is not stored again.
  expect(perEntry("versionCommitted")).toEqual([1, 2, 2]);
});

test("a pack is rewritten once most of it is deleted, and a download that began earlier finds the new location", async () => {
  const { writeAll, purge, open, readAll, scope, world, perEntry, addGateway } = await start();
  addGateway();
  const files = await writeAll("abcde");
  const last = must(files.at(-1), "there are files");
  const opened = await open(last);
  await purge(files.slice(1, 3));
  await world.runFor(15_000);
  expect([perEntry("extentsMoved"), perEntry("trimOrdered")]).toEqual([[], []]);
  await purge(files.slice(3, 4));
  await world.runFor(30_000);
  expect(perEntry("extentsMoved")).toEqual([1]);
  expect(perEntry("replicaTrimmed").length).toBeGreaterThanOrEqual(3);
  expect(await readAll(opened.read({ offsetBytes: 0, lengthBytes: sizeBytes }, scope()))).toEqual(contentOf("e"));
  expect((await open(last)).contentKey()).toBe(opened.contentKey());
});

test.each([
  ["the same file on every node costs only that file", [1, 1, 1], ["c"]],
  ["another file on each node costs nothing", [0, 1, 2], []],
])("when all replicas of a pack are damaged, %s", async (_name, damagedPositions, lostNames) => {
  const { writeAll, read, cluster, world, perEntry, status } = await start();
  // The first file is written alone, so only the others share a pack.
  const files = await writeAll("abcdef");
  await world.runFor(1000);
  const pack = { chunkId: 2, generation: 1 };
  for (const [number, { machine }] of cluster.nodes.entries())
    machine.disk.corrupt(
      findPath(machine, pack) ?? "",
      sizeBytes * must(damagedPositions[number], "each node has a position") + 7,
    );
  const unreadableNames = async (): Promise<string[]> => {
    const names = [];
    for (const file of files) {
      const bytes = await read(file).catch(() => undefined);
      if (bytes === undefined) names.push(file.name);
      else expect(bytes).toEqual(contentOf(file.name));
    }
    return names;
  };
  // To read part of a file, the nodes verify the whole block, so each node detects its damaged replica.
  const part = read(must(files[1], "it was written"), { offsetBytes: 0, lengthBytes: 1 });
  await expect(part).rejects.toMatchObject({ kind: "dataLoss" });
  await world.runFor(60_000);
  expect(await unreadableNames()).toEqual(lostNames);
  expect(perEntry("extentsMoved")).toEqual([1]);
  expect((await status()).chunks?.missing).toBe(BigInt(lostNames.length));
});

test("a pack with less than half deleted is reported, and rewritten in the reserved space once the disks are full", async () => {
  const { writeAll, purge, read, world, cluster, perEntry, fillDisks, status } = await start();
  const files = await writeAll("abcdef");
  await purge(files.slice(1, 2));
  await world.runFor(15_000);
  expect([(await status()).deadPackBytes, perEntry("extentsMoved")]).toEqual([BigInt(3 * sizeBytes), []]);
  // This leaves far less free space than the nodes and masters reserve.
  await fillDisks([...cluster.nodes, ...cluster.masters], 1_000_000);
  await world.runFor(10_000);
  const { deadPackBytes, nodes } = await status();
  expect([deadPackBytes, perEntry("extentsMoved")]).toEqual([0n, [1]]);
  expect(nodes.map(({ usedBytes, waitingBytes }) => Number(usedBytes + waitingBytes))).toEqual(
    Array(3).fill(5 * sizeBytes + packIndexBytes(4)),
  );
  for (const file of files.slice(2)) expect(await read(file)).toEqual(contentOf(file.name));
});

test("space is also freed if only one of three nodes is full", async () => {
  const { writeAll, purge, world, cluster, perEntry, fillDisks } = await start();
  const files = await writeAll("abcdef");
  await fillDisks(cluster.nodes.slice(0, 1), 1_000_000);
  await purge(files.slice(1, 5));
  await world.runFor(12_000);
  expect(perEntry("extentsMoved")).toEqual([1]);
});

test("an upload waits for the space of deleted small files, and gets an error if that space cannot be freed", async () => {
  const { writeAll, write, purge, settle, world, cluster, fillDisks, perEntry } = await start();
  const files = await writeAll("abcdefghijklmn");
  await fillDisks(cluster.nodes, 20_000);
  await purge(files.slice(2));
  await world.runFor(12_000);
  await expect(settle(write("x"))).rejects.toThrow(
    /cluster is full.* 180 kB of deleted small files can't be freed yet/,
  );
  expect(perEntry("extentsMoved")).toEqual([]);
  // This leaves slightly less free space than the reserve of 10 %.
  await fillDisks(
    cluster.nodes,
    Math.floor(must(cluster.nodes[0], "there are nodes").machine.disk.capacityBytes / 10) - 20_000,
  );
  expect((await settle(write("y"))).name).toBe("y");
});

test("an upload that only the nodes refuse waits for compaction too", async () => {
  const { writeAll, purge, cluster, fillDisks, perEntry, status } = await start({
    compactionIntervalMs: 20_000,
  });
  const files = await writeAll("abcdefghijklmn");
  await purge(files.slice(1, 7));
  // The nodes are not full yet, so the masters grant chunks. But the next pack does not fit.
  await fillDisks(
    cluster.nodes,
    Math.floor(must(cluster.nodes[0], "there are nodes").machine.disk.capacityBytes / 10) + 40_000,
  );
  expect(perEntry("extentsMoved")).toEqual([]);
  expect((await status()).nodes.map(({ diskState }) => diskState)).toEqual(["ok", "ok", "ok"]);
  expect(await writeAll("opqrstuvwxyz")).toHaveLength(12);
});
