import { create } from "@bufbuild/protobuf";
import { concatBytes, isHoldfastError, must } from "@holdfast/base";
import { GetClusterStatusRequestSchema } from "@holdfast/proto/master/v1/status";
import { beforeEach, expect, inject, test } from "vitest";
import { apiOf } from "../../testing/calls.ts";
import { startSimulatedGateway, type SimulatedGateway } from "../../testing/simulated-gateway.ts";
import type { ObjectConditions } from "../bucket-types.ts";
import type { Bucket } from "../bucket.ts";
import type { Caller } from "../caller.ts";
import { once, sha256Of } from "../limits/incoming-bytes.ts";
import { Requester } from "../requester.ts";
import type { MultipartUpload } from "./multipart-upload.ts";

const chunkSizeBytes = 8192;
let simulated: SimulatedGateway;
let owner: Caller;

const inBucket = <T>(work: (bucket: Bucket) => Promise<T>, who = owner, name = "data") =>
  simulated.settle(work(simulated.gateway.files(who, simulated.scope()).bucket(name)));
const bytesOf = (sizeBytes: number, seed = 0) => Uint8Array.from({ length: sizeBytes }, (_, at) => (at + seed) % 251);
const bodyOf = (bytes: Uint8Array) => ({
  source: once(bytes),
  lengthBytes: bytes.length,
  sha256: sha256Of(bytes),
  describe: () => ({ etag: "e", checksum: undefined, metadata: {} }),
});
const refusal = (work: Promise<unknown>) =>
  work.then(
    () => "done",
    (error: unknown) => (isHoldfastError(error) ? (error.reason ?? error.kind) : error),
  );

async function begin(key: string) {
  const { uploadId } = await inBucket((bucket) => bucket.createUpload(key, { metadata: {} }));
  const run = <T>(work: (upload: MultipartUpload) => Promise<T>) =>
    inBucket((bucket) => work(bucket.upload(key, uploadId)));
  const share = async (number: number, offsetBytes: number, lengthBytes: number) => {
    const source = {
      file: must((await inBucket((bucket) => bucket.open("source"))).file, "a file"),
      range: { offsetBytes, lengthBytes },
    };
    return (
      (await run((one) => one.sharePart(number, source, async (etag) => ({ etag, checksum: undefined })))) !== undefined
    );
  };
  const complete = (numbers: readonly number[], conditions?: ObjectConditions) =>
    run((one) =>
      one.complete({
        identity: numbers.join(),
        conditions,
        join: async ({ parts }) => ({
          parts: parts.filter(({ number }) => numbers.includes(number)),
          etag: "e-1",
          checksum: undefined,
        }),
      }),
    );
  const store = (number: number, bytes: Uint8Array) => run((one) => one.storePart(number, bodyOf(bytes)));
  return { uploadId, run, share, complete, store };
}

async function read(key: string): Promise<Uint8Array> {
  const { file, sizeBytes } = await inBucket((bucket) => bucket.open(key));
  return simulated.readAll(must(file, "a file").read({ offsetBytes: 0, lengthBytes: sizeBytes }, simulated.scope()));
}

/** Waits for garbage collection, and returns the number of chunks. */
async function chunkCount(): Promise<number> {
  const { world, settle, masters, scope } = simulated;
  await simulated.advanceDate(36 * 3_600_000);
  await world.runFor(30_000);
  const { nodes } = await settle(masters.queries.getClusterStatus(create(GetClusterStatusRequestSchema), scope()));
  return Math.max(...nodes.map((node) => Number(node.chunkCount)));
}

beforeEach(async () => {
  simulated = await startSimulatedGateway({ segmentBytes: 2 * chunkSizeBytes }, { chunkSizeBytes });
  ({ caller: owner } = await simulated.signIn());
  await inBucket((bucket) => bucket.create());
});

test("parts can be sent in any order and repeatedly, only verified and selected parts are used, and a retry gets the first result", async () => {
  const upload = await begin("a/b");
  const [long, last] = [bytesOf(5 * chunkSizeBytes + 1), bytesOf(3, 7)];
  await upload.store(9, last);
  await upload.store(5, bytesOf(10));
  await upload.store(2, bytesOf(9000, 1));
  await upload.store(2, long);
  for (const [number, sizeBytes] of [
    [1, 5],
    [2, 9000],
    [2, long.length],
  ] as const) {
    const damaged = { ...bodyOf(bytesOf(sizeBytes, 2)), sha256: sha256Of(last) };
    expect(await refusal(upload.run((one) => one.storePart(number, damaged)))).toBe("checksumMismatch");
  }
  expect((await upload.run((one) => one.listParts())).parts.map(({ number }) => number)).toEqual([2, 5, 9]);
  expect(await refusal(upload.complete([2, 9], { ifMatch: ["*"] }))).toBe("NoSuchKey");
  const done = await upload.complete([2, 9], { ifNoneMatch: ["*"] });
  expect(await upload.complete([2, 9], { ifNoneMatch: ["*"] })).toEqual(done);
  expect(await refusal(upload.complete([2]))).toBe("NoSuchUpload");
  expect(await read("a/b")).toEqual(concatBytes([long, last]));
  expect(await chunkCount()).toBe(7);
});

test("one very small part ends up in a pack, and can't be joined with others", async () => {
  const upload = await begin("k");
  await upload.store(1, bytesOf(675));
  await upload.store(2, bytesOf(1));
  expect(await refusal(upload.complete([1, 2]))).toBe("invalidArgument");
  await upload.complete([1]);
  expect([await read("k"), await chunkCount()]).toEqual([bytesOf(675), 1]);
});

test("shared chunks outlive their source file, and are deleted when nothing refers to them", async () => {
  const bytes = bytesOf(3 * chunkSizeBytes + 5);
  await inBucket((bucket) => bucket.put("source", bodyOf(bytes)));
  const [aborted, first, second] = [await begin("x"), await begin("first"), await begin("second")];
  expect([await aborted.share(1, 1, chunkSizeBytes), await aborted.share(1, 0, bytes.length)]).toEqual([false, true]);
  expect(await first.share(1, 0, chunkSizeBytes)).toBe(false);
  await aborted.run((one) => one.abort());
  expect([await chunkCount(), await first.share(1, 0, chunkSizeBytes)]).toEqual([4, true]);
  await first.complete([1]);
  const rest = [chunkSizeBytes, 2 * chunkSizeBytes] as const;
  expect([await second.share(1, ...rest), await second.share(1, ...rest), await second.share(2, ...rest)]).toEqual([
    true,
    true,
    false,
  ]);
  const purge = (key: string) =>
    simulated.settle(
      simulated.gateway.files(owner, simulated.scope()).remove({ path: `/data/${key}` }, { isPermanent: true }),
    );
  for (const key of ["source", "first"]) await purge(key);
  expect(await chunkCount()).toBe(2);
  await second.complete([1]);
  expect(await read("second")).toEqual(bytes.subarray(chunkSizeBytes, 3 * chunkSizeBytes));
  await purge("second");
  expect(await chunkCount()).toBe(0);
});

test("an upload belongs to its bucket, key and sender, counts against the quota, is listed and expires", async () => {
  const { uploadId, store } = await begin("a/b");
  await inBucket((bucket) => bucket.create(), owner, "other");
  const restricted = { ...owner, access: { ...owner.access, mayDeletePermanently: false } };
  for (const [key, who, name] of [
    ["a/c", owner, "data"],
    ["a/b", owner, "other"],
    ["a/b", restricted, "data"],
  ] as const)
    expect(await refusal(inBucket((bucket) => bucket.upload(key, uploadId).abort(), who, name))).toBe("NoSuchUpload");
  for (const [who, name] of [
    [owner, "other"],
    [restricted, "data"],
  ] as const)
    expect((await inBucket((bucket) => bucket.listUploads(), who, name)).uploads).toEqual([]);
  const { query, execute } = new Requester(simulated.masters, owner, simulated.scope());
  expect((await simulated.settle(query("listUploads", {}))).uploads).toMatchObject([
    { name: "a/b", folderPath: "/data" },
  ]);
  expect(await refusal(simulated.settle(execute("commitUpload", { uploadId })))).toBe("notFound");
  await simulated.settle(
    apiOf(simulated.gateway, owner, simulated.scope()).changeUser({ userId: owner.userId, quotaBytes: 15_000n }),
  );
  await store(1, bytesOf(10_000));
  expect(await refusal(store(2, bytesOf(10_000)))).toBe("quotaExceeded");
  await simulated.advanceDate(8 * 24 * 3_600_000);
  expect(await refusal(store(2, bytesOf(1)))).toBe("NoSuchUpload");
});

test("a large PUT that can't succeed is refused before its body is read", async () => {
  await inBucket((bucket) => bucket.put("k", bodyOf(bytesOf(1))));
  const source = { [Symbol.asyncIterator]: () => expect.unreachable("the body is read") };
  const put = (bucket: Bucket) =>
    bucket.put("k", { ...bodyOf(bytesOf(0)), source, lengthBytes: 2 ** 20 }, { ifNoneMatch: ["*"] });
  expect([await refusal(inBucket(put)), await refusal(inBucket(put, owner, "none"))]).toEqual([
    "PreconditionFailed",
    "NoSuchBucket",
  ]);
});

// Outside a soak run, the first test covers the same behaviour with three parts.
if (inject("isSoak"))
  test("an object has 10,000 parts with the longest checksums", async () => {
    simulated = await startSimulatedGateway({}, { chunkSizeBytes: 2 ** 22 });
    ({ caller: owner } = await simulated.signIn());
    await inBucket((bucket) => bucket.create());
    const upload = await begin("k");
    const checksum = { algorithm: "SHA512", value: "A".repeat(88), type: "COMPOSITE" };
    const describe = () => ({ etag: "e".repeat(32), checksum });
    const store = (one: MultipartUpload, number: number, lengthBytes = 0) =>
      one.storePart(number, { source: once(new Uint8Array(lengthBytes)), lengthBytes, describe });
    // One large part provides the size, so that the other parts can be empty and cheap to store.
    await upload.run((one) => store(one, 10_000, 41_000_000));
    for (let first = 1; first < 10_000; first += 99)
      await upload.run((one) => Promise.all(Array.from({ length: 99 }, (_, offset) => store(one, first + offset))));
    await upload.run((one) =>
      one.complete({
        identity: "",
        conditions: undefined,
        join: async ({ parts }) => ({ parts, etag: "e", checksum }),
      }),
    );
    const { sizeBytes, metadata } = await inBucket((bucket) => bucket.head("k"));
    expect([sizeBytes, metadata.parts.length]).toEqual([41_000_000, 10_000]);
  });
