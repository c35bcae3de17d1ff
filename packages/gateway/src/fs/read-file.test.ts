import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import { beforeAll, beforeEach, expect, test } from "vitest";
import { startSimulatedGateway, type SimulatedGateway } from "../testing/simulated-gateway.ts";
import type { Caller } from "./caller.ts";
import type { ByteRange } from "./ports.ts";
import type { OpenFile } from "./read-file.ts";
import { storeFile } from "../testing/calls.ts";

const content = Uint8Array.from({ length: 3_000_000 }, (_, at) => (at * 7919) >> 3);

let simulated: SimulatedGateway;
let caller: Caller;
let entryId = 0n;
/** What the nodes were asked for. */
const asked: ByteRange[] = [];

async function* inPieces(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += 10_000) yield bytes.subarray(at, at + 10_000);
}

async function store(bytes: Uint8Array): Promise<void> {
  const file = { parentId: 0n, name: "x", conflict: ConflictPolicy.REPLACE, source: inPieces(bytes) };
  ({ entryId } = await simulated.settle(storeFile(simulated.gateway.files(caller, simulated.scope()), file)));
}

function open(): Promise<OpenFile> {
  const { gateway, settle, scope } = simulated;
  return settle(gateway.files(caller, scope()).open({ id: entryId }));
}

beforeAll(async () => {
  simulated = await startSimulatedGateway(
    { downloadsHeldBytesMax: 3_000_000, downloadHeldBytesMax: 2_000_000 },
    { chunkSizeBytes: 1024 * 1024 },
  );
  ({ caller } = await simulated.signIn());
  const { bytes } = simulated;
  const { read } = bytes;
  bytes.read = (file, range, scope) => {
    asked.push(range);
    return read(file, range, scope);
  };
  await store(content);
});
beforeEach(() => void asked.splice(0));

test("a range is one read if there is enough memory, otherwise several small ones", async () => {
  const { readAll, scope, settle } = simulated;
  const file = await open();
  const range = { offsetBytes: 12_345, lengthBytes: 2_500_000 };
  const wanted = content.subarray(12_345, 2_512_345);
  const held = file.read(range, scope())[Symbol.asyncIterator]();
  const first = await settle(held.next());
  expect(asked.splice(0)).toEqual([range]);
  expect(Buffer.compare(await readAll(file.read(range, scope())), wanted)).toBe(0);
  expect(asked.splice(0).map(({ lengthBytes }) => lengthBytes)).toEqual([...Array<number>(9).fill(262_144), 140_704]);
  expect(first.done).toBe(false);
  await settle(Promise.resolve(held.return?.()));
  expect(Buffer.compare(await readAll(file.read(range, scope())), wanted)).toBe(0);
  expect(asked).toEqual([range]);
});

test("a client with many downloads reads each of them one chunk at a time", async () => {
  const { readAll, scope, settle } = simulated;
  const file = await open();
  const others = Array.from({ length: 4 }, () =>
    file.read({ offsetBytes: 0, lengthBytes: 140_000 }, scope())[Symbol.asyncIterator](),
  );
  for (const other of others) await settle(other.next());
  asked.splice(0);
  const bytes = await readAll(file.read({ offsetBytes: 1_000_000, lengthBytes: 600_000 }, scope()));
  expect(Buffer.compare(bytes, content.subarray(1_000_000, 1_600_000))).toBe(0);
  expect(asked.map(({ lengthBytes }) => lengthBytes)).toEqual([48_576, 551_424]);
  for (const other of others) await settle(Promise.resolve(other.return?.()));
});

test("an empty range reads nothing", async () => {
  const { readAll, scope } = simulated;
  expect(await readAll((await open()).read({ offsetBytes: 5, lengthBytes: 0 }, scope()))).toHaveLength(0);
  expect(asked).toEqual([]);
});

test("a reader keeps its version when the file is replaced meanwhile", async () => {
  const { readAll, scope } = simulated;
  const before = await open();
  await store(Uint8Array.of(1, 2, 3));
  const bytes = await readAll(before.read({ offsetBytes: 0, lengthBytes: 5 }, scope()));
  expect(bytes).toEqual(content.subarray(0, 5));
  const after = await open();
  expect([after.sizeBytes, after.versionId > before.versionId]).toEqual([3, true]);
});

test("a file that comes with the master's answer is not sent if it differs from what was uploaded", async () => {
  await store(content.subarray(0, 3000));
  const { masters } = simulated;
  const { queries } = masters;
  masters.queries = {
    ...queries,
    async getFileLayout(request, scope) {
      const layout = await queries.getFileLayout(request, scope);
      return { ...layout, inlineContent: layout.inlineContent.with(1500, 0xaa) };
    },
  };
  await expect(open()).rejects.toMatchObject({ kind: "dataLoss" });
  masters.queries = queries;
  expect((await open()).sizeBytes).toBe(3000);
});
