import { must } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import { expect, test } from "vitest";
import { startSimulatedGateway } from "../testing/simulated-gateway.ts";
import type { StoredFile } from "./file-commit.ts";
import { once } from "./incoming-bytes.ts";

const sizeBytes = 5000;
const contentOf = (name: string) => Uint8Array.from({ length: sizeBytes }, (_, at) => at * name.charCodeAt(0));

async function start() {
  const simulated = await startSimulatedGateway();
  const { gateway, settle, scope, cluster } = simulated;
  const { caller } = await simulated.signIn();
  const batches: string[][] = [];
  cluster.onApplied(({ events }) => void batches.push(events.map(({ kind }) => kind)));
  const write = (name: string, own = scope()) => {
    const file = { parentId: 0n, name, conflict: ConflictPolicy.FAIL, lengthBytes: sizeBytes };
    return gateway.drive.writeFile(caller, { ...file, source: once(contentOf(name)) }, own);
  };
  const open = ({ entryId }: StoredFile) => settle(gateway.drive.openFile(caller, { entryId, versionId: 0n }, scope()));
  return {
    ...simulated,
    write,
    open,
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
      settle(Promise.all(files.map(({ entryId }) => gateway.drive.purgeEntry(caller, entryId, scope())))),
    /** How often a kind of event is in each log entry that has it. */
    perEntry: (kind: string) => batches.map((kinds) => kinds.filter((one) => one === kind).length).filter(Boolean),
  };
}

test("the first file goes alone, and those behind it share a chunk and a log entry", async () => {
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
  // The entries hold a; b and d; e and c. The retry of d is not stored again.
  expect(perEntry("versionCommitted")).toEqual([1, 2, 2]);
});

test("a pack is rewritten once it is mostly dead, and a download from before finds the new place", async () => {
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
