import { isHoldfastError, must } from "@holdfast/base";
import { Role } from "@holdfast/proto/model/v1/model";
import { beforeEach, expect, test } from "vitest";
import { apiOf } from "../testing/calls.ts";
import { startSimulatedGateway, type SimulatedGateway } from "../testing/simulated-gateway.ts";
import type { ObjectConditions } from "./bucket-types.ts";
import type { Bucket } from "./bucket.ts";
import type { Caller } from "./caller.ts";
import type { FileSystem } from "./file-system.ts";
import { once } from "./limits/incoming-bytes.ts";
import { Requester } from "./requester.ts";

let simulated: SimulatedGateway;
let owner: Caller;

const filesOf = (who = owner, scope = simulated.scope()) => simulated.gateway.files(who, scope);
const run = <T>(work: (files: FileSystem) => Promise<T>, who = owner) => simulated.settle(work(filesOf(who)));
const inBucket = <T>(work: (bucket: Bucket) => Promise<T>, who = owner) =>
  run((files) => work(files.bucket("data")), who);
const bytesOf = (sizeBytes: number) => Uint8Array.from({ length: sizeBytes }, (_, at) => at % 251);
const bodyOf = (etag = "e", sizeBytes = 1) => ({
  source: once(bytesOf(sizeBytes)),
  lengthBytes: sizeBytes,
  describe: () => ({ etag, metadata: { headers: [{ name: "x-amz-meta-of", value: etag }] } }),
});
const put = (key: string, etag?: string, conditions?: ObjectConditions) =>
  inBucket((bucket) => bucket.put(key, bodyOf(etag), conditions));
const head = (key: string) => inBucket((bucket) => bucket.head(key));
const keys = async () => (await inBucket((bucket) => bucket.list())).objects.map(({ key }) => key);
const refusal = (work: Promise<unknown>) =>
  work.then(
    () => "done",
    (error: unknown) => (isHoldfastError(error) ? (error.reason ?? error.kind) : error),
  );
async function trash(): Promise<string[]> {
  const { query } = new Requester(simulated.masters, owner, simulated.scope());
  return (await simulated.settle(query("listTrash", {}))).entries.map(({ name }) => name).sort();
}

beforeEach(async () => {
  simulated = await startSimulatedGateway({ segmentBytes: 256 * 1024 });
  ({ caller: owner } = await simulated.signIn());
  await inBucket((bucket) => bucket.create());
});

test("objects of every size keep their content and metadata, even when identical content is stored again", async () => {
  for (const sizeBytes of [0, 10, 10_000, 200_000, 600_000]) {
    const key = `${sizeBytes}/in/file`;
    const first = await inBucket((bucket) => bucket.put(key, bodyOf("one", sizeBytes)));
    expect(await head(key)).toMatchObject({ etag: "one", sizeBytes, metadata: { headers: [{ value: "one" }] } });
    const second = await inBucket((bucket) => bucket.put(key, bodyOf("two", sizeBytes)));
    expect(second.versionId).toBe(first.versionId);
    const { file, ...object } = await inBucket((bucket) => bucket.open(key));
    expect(object).toMatchObject({ etag: "two", metadata: { headers: [{ value: "two" }] } });
    const read = must(file, "a file").read({ offsetBytes: 0, lengthBytes: sizeBytes }, simulated.scope());
    expect(Buffer.compare(await simulated.readAll(read), bytesOf(sizeBytes))).toBe(0);
  }
});

test("small objects share log entries, even in new folders, and are refused individually", async () => {
  await put("file");
  const store = (key: string) => filesOf().bucket("data").put(key, bodyOf(key, 5000));
  const all = Array.from({ length: 20 }, (_, number) => store(`new/${number % 3}/${number}`));
  const [refused, ...stored] = await simulated.settle(Promise.all([refusal(store("file/below")), ...all]));
  expect(refused).toBe("ObjectParentIsFile");
  expect(new Set(stored.map(({ index }) => index)).size).toBeLessThan(4);
  expect((await head("new/1/7")).etag).toBe("new/1/7");
});

test("conditions are evaluated at the commit, and a retry gets the first outcome", async () => {
  const scope = simulated.scope();
  const create = () =>
    simulated.settle(
      filesOf(owner, scope)
        .bucket("data")
        .put("k", bodyOf(), { ifNoneMatch: ["*"] }),
    );
  expect(await create()).toEqual(await create());
  expect(await refusal(put("k", "f", { ifNoneMatch: ["*"] }))).toBe("PreconditionFailed");
  expect(await refusal(put("k", "f", { ifMatch: ["f"] }))).toBe("PreconditionFailed");
  expect(await refusal(put("no/k", "f", { ifMatch: ["*"] }))).toBe("NoSuchKey");
  await put("k", "f", { ifMatch: ["e"] });
  const remove = (conditions: ObjectConditions) => refusal(inBucket((bucket) => bucket.delete("k", conditions)));
  for (const unmet of [{ ifMatch: ["e"] }, { ifSizeBytes: 2 }, { ifModifiedAtMs: 1 }])
    expect(await remove(unmet)).toBe("PreconditionFailed");
  expect(await remove({ ifMatch: ["f"], ifSizeBytes: 1, ifModifiedAtMs: (await head("k")).storedAtMs })).toBe("done");
  expect(await remove({ ifMatch: ["other"] })).toBe("done");
  expect(await keys()).toEqual([]);
});

test("errors have the matching S3 error codes", async () => {
  await put("d/e\u0301");
  expect(await refusal(put("d"))).toBe("ExistingObjectIsDirectory");
  expect(await refusal(put("d/\u00e9"))).toBe("KeySpellingConflict");
  expect(await refusal(put("x".repeat(256)))).toBe("KeyTooLongError");
  expect(await refusal(put("a//b"))).toBe("invalidArgument");
  for (const key of ["d", "d/", "d/\u00e9", "d//e\u0301", "", "\0"]) expect(await refusal(head(key))).toBe("NoSuchKey");
  expect(await refusal(run((files) => files.bucket("none").head("k")))).toBe("NoSuchBucket");
  expect(await refusal(run((files) => files.bucket("A_").create()))).toBe("InvalidBucketName");
  expect(await refusal(inBucket((bucket) => bucket.create()))).toBe("BucketAlreadyOwnedByYou");
  expect(await refusal(inBucket((bucket) => bucket.remove()))).toBe("BucketNotEmpty");
});

test("deleted objects can be restored with their folders", async () => {
  await put("a/b/own");
  await put("c/own");
  const other = await run((files) => files.write({ parent: { path: "/data/a/b" }, name: "other" }, bodyOf()));
  await put("a/b/other");
  await inBucket((bucket) => bucket.deleteMany(["a/b/other", "a/b/own", "c/own"].map((key) => ({ key }))));
  expect(await keys()).toEqual([]);
  expect((await trash()).toSorted()).toEqual(["other", "own", "own"]);
  await simulated.settle(
    new Requester(simulated.masters, owner, simulated.scope()).execute("restoreEntry", { entryId: other.entryId }),
  );
  expect(await keys()).toContain("a/b/other");
});

test("an implied folder stays implied when its file is renamed, and is kept when it is emptied another way", async () => {
  await put("d/x");
  await run((files) => files.move({ path: "/data/d/x" }, { name: "y" }));
  expect(await keys()).toEqual(["d/y"]);
  await run((files) => files.remove({ path: "/data/d/y" }));
  expect(await keys()).toEqual(["d/"]);
});

test("a batch of deletions has a result for each key, even if one key is locked", async () => {
  const objects = Array.from({ length: 260 }, (_, number) => ({ key: `d/${number}` }));
  await simulated.settle(Promise.all(objects.map(({ key }) => filesOf().bucket("data").put(key, bodyOf()))));
  await run((files) => files.locks.lock({ path: "/data/d/255" }, {}));
  const results = await inBucket((bucket) => bucket.deleteMany(objects));
  expect(results.map((error) => (isHoldfastError(error) ? error.kind : undefined))).toEqual(
    objects.map(({ key }) => (key === "d/255" ? "locked" : undefined)),
  );
  expect(await keys()).toEqual(["d/255"]);
});

test("copies carry metadata and tags, unless they replace them", async () => {
  await inBucket((bucket) => bucket.put("k", bodyOf("e", 10_000)));
  const tags = [{ name: "long", value: "x".repeat(600) }];
  await inBucket((bucket) => bucket.setTags("k", tags));
  const source = { bucket: "data", key: "k" };
  await inBucket((bucket) => bucket.copy(source, "new/k"));
  await run((files) => files.copy({ path: "/data/k" }, { name: "drive" }));
  await inBucket((bucket) => bucket.copy(source, "k", { headers: [] }));
  for (const key of ["new/k", "drive"])
    expect(await head(key)).toMatchObject({ etag: "e", metadata: { tags, headers: [{ value: "e" }] } });
  expect(await head("k")).toMatchObject({ etag: "e", metadata: { tags, headers: [] } });
  const unmet = inBucket((bucket) => bucket.copy(source, "x", { sourceConditions: { ifNoneMatch: ["e"] } }));
  expect(await refusal(unmet)).toBe("PreconditionFailed");
});

test("a folder-limited caller sees that folder as a bucket, and cannot exceed their role", async () => {
  await put("sub/k");
  await inBucket((bucket) => bucket.configure({ tags: [{ name: "a", value: "b" }] }));
  await inBucket((bucket) => bucket.configure({ corsRules: [] }));
  await run((files) => files.bucket("private").create());
  const bobs = { email: "bob@example.org", password: "another long password" };
  const api = () => apiOf(simulated.gateway, owner, simulated.scope());
  await simulated.settle(api().createUser({ ...bobs, isAdmin: false, phone: "", channels: [], isForced: false }));
  const { entryId, settings } = await inBucket((bucket) => bucket.stat());
  expect(settings.tags).toHaveLength(1);
  const folderId = BigInt(entryId);
  const limited = (who: Caller) => ({ ...who, rootEntryId: folderId, access: { ...who.access, folderId } });
  expect(await refusal(run((files) => files.bucket("private").list(), limited(owner)))).toBe("NoSuchBucket");
  expect(await refusal(inBucket((bucket) => bucket.remove(), limited(owner)))).toBe("denied");
  const bob = limited((await simulated.signIn(bobs)).caller);
  const names = async () => (await run((files) => files.listBuckets(), bob)).map(({ name }) => name);
  expect(await refusal(names())).toBe("denied");
  expect(await refusal(inBucket((bucket) => bucket.head("sub/k"), bob))).toBe("NoSuchBucket");
  await simulated.settle(api().setShares({ entryId: folderId, granteeNames: [bobs.email], role: Role.VIEWER }));
  expect(await names()).toEqual(["data", "sub"]);
  const changes: ((bucket: Bucket) => Promise<unknown>)[] = [
    (bucket) => bucket.put("x", bodyOf()),
    (bucket) => bucket.copy({ bucket: "sub", key: "k" }, "x"),
    (bucket) => bucket.setTags("sub/k", []),
    (bucket) => bucket.delete("sub/k"),
    (bucket) => bucket.configure({ tags: [] }),
  ];
  for (const change of changes) expect(await refusal(inBucket(change, bob))).toBe("denied");
  await simulated.settle(api().setShares({ entryId: folderId, granteeNames: [bobs.email], role: Role.EDITOR }));
  await inBucket((bucket) => bucket.delete("sub/k"), bob);
  expect(await trash()).toEqual(["k"]);
});
