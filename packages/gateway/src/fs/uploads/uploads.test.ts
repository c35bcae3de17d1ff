import { concatBytes, toHex } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { beforeAll, expect, test } from "vitest";
import { storeFile } from "../../testing/calls.ts";
import { startSimulatedGateway, type SimulatedGateway } from "../../testing/simulated-gateway.ts";
import type { Caller } from "../caller.ts";
import { sha256Of } from "../limits/incoming-bytes.ts";
import type { UploadStart } from "./uploads.ts";

async function* once(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}

/** A multiple of the chunk size. */
const partSizeBytes = 2 * 65_536;
const sizeBytes = partSizeBytes + 50_000;

let simulated: SimulatedGateway;
let caller: Caller;
beforeAll(async () => {
  simulated = await startSimulatedGateway({ partSizeBytes });
  ({ caller } = await simulated.signIn());
});

const uploadOf = (uploadId: string) => ({
  uploadId,
  parentId: 0n,
  name: `${uploadId}.bin`,
  sizeBytes: BigInt(sizeBytes),
  conflict: ConflictPolicy.FAIL,
  modifiedAtMs: 1234n,
});

async function start({
  parentId,
  name,
  conflict,
  ...upload
}: ReturnType<typeof uploadOf> & UploadStart): Promise<number> {
  const { uploads } = simulated.gateway.files(caller, simulated.scope());
  return uploads.start({ parent: { id: parentId }, name }, upload, { onConflict: conflict });
}

test("parts are small if a proxy limits the size of requests", async () => {
  const { settle } = simulated;
  const begin = (bodyBytesMax: number, id: string): Promise<number> =>
    settle(start({ ...uploadOf(id.repeat(32)), bodyBytesMax }));
  expect([await begin(200_000, "1"), await begin(99_999, "2")]).toEqual([partSizeBytes, partSizeBytes / 2]);
  await expect(begin(1000, "3")).rejects.toMatchObject({ kind: "invalidArgument" });
});

test("an upload is started, stored and committed once, even if each step is repeated", async () => {
  const { settle, scope, commands, gateway, readAll } = simulated;
  const uploadId = "a".repeat(32);
  const before = commands.length;
  const [first, second] = [new Uint8Array(partSizeBytes).fill(1), new Uint8Array(50_000).fill(2)];
  for (let time = 0; time < 2; time++) expect(await settle(start(uploadOf(uploadId)))).toBe(partSizeBytes);
  for (const [part, bytes] of [
    [1, second],
    [0, first],
    [1, second],
  ] as const)
    await settle(simulated.gateway.files(caller, scope()).uploads.storePart({ uploadId, part, source: once(bytes) }));
  const { parts } = await settle(simulated.gateway.files(caller, scope()).uploads.get(uploadId));
  expect(parts.map(({ part, lengthBytes }) => [part, lengthBytes])).toEqual([
    [0, partSizeBytes],
    [1, 50_000],
  ]);
  const commit = { uploadId, sizeBytes: BigInt(sizeBytes), sha256: new Uint8Array() };
  const entries = [
    await settle(simulated.gateway.files(caller, scope()).uploads.commit(commit)),
    await settle(simulated.gateway.files(caller, scope()).uploads.commit(commit)),
  ];
  expect(entries[0]).toEqual(entries[1]);
  expect(entries[0]?.modifiedAtMs).toBe(1234n);
  const told = commands.slice(before);
  expect(told.filter((name) => name === "startUpload" || name === "commitUpload")).toEqual([
    "startUpload",
    "commitUpload",
  ]);
  const entryId = entries[0]?.entryId ?? 0n;
  const file = await settle(gateway.files(caller, scope()).open({ id: entryId }));
  expect(await readAll(file.read({ offsetBytes: partSizeBytes - 1, lengthBytes: 2 }, scope()))).toEqual(
    Uint8Array.of(1, 2),
  );
});

test("missing parts, wrong sizes and unknown uploads are refused", async () => {
  const { settle, scope } = simulated;
  const uploadId = "b".repeat(32);
  const upload = uploadOf(uploadId);
  const commit = { uploadId, sizeBytes: BigInt(sizeBytes), sha256: new Uint8Array() };
  await expect(settle(simulated.gateway.files(caller, scope()).uploads.commit(commit))).rejects.toMatchObject({
    kind: "notFound",
  });
  await settle(start(upload));
  await settle(
    simulated.gateway
      .files(caller, scope())
      .uploads.storePart({ uploadId, part: 1, source: once(new Uint8Array(50_000)) }),
  );
  await expect(settle(simulated.gateway.files(caller, scope()).uploads.commit(commit))).rejects.toMatchObject({
    kind: "precondition",
  });
  await expect(settle(start({ ...upload, uploadId: "x" }))).rejects.toMatchObject({
    kind: "invalidArgument",
  });
  await expect(settle(start({ ...upload, name: "a/b" }))).rejects.toMatchObject({
    kind: "invalidArgument",
  });
  await settle(simulated.gateway.files(caller, scope()).uploads.abort(uploadId));
  await expect(settle(simulated.gateway.files(caller, scope()).uploads.get(uploadId))).rejects.toMatchObject({
    kind: "notFound",
  });
});

test("a refusal by the masters aborts a part in progress", async () => {
  const { settle, scope, process } = simulated;
  let isReadToTheEnd = false;
  async function* endless(): AsyncGenerator<Uint8Array> {
    for (let count = 0; count < 90; count++) {
      yield new Uint8Array(1000);
      await process.timers.sleep(1);
    }
    isReadToTheEnd = true;
  }
  const part = { uploadId: "c".repeat(32), part: 0, source: endless() };
  await expect(settle(simulated.gateway.files(caller, scope()).uploads.storePart(part))).rejects.toMatchObject({
    kind: "notFound",
  });
  expect(isReadToTheEnd).toBe(false);
});

test("nothing is committed for a client that has disconnected", async () => {
  const { settle, scope, gateway } = simulated;
  const gone = new AbortController();
  async function* leaving(): AsyncGenerator<Uint8Array> {
    yield new Uint8Array(10);
    gone.abort();
  }
  const file = { parentId: 0n, name: "left", conflict: ConflictPolicy.FAIL, source: leaving() };
  await expect(settle(storeFile(gateway.files(caller, scope(gone.signal)), file))).rejects.toMatchObject({
    kind: "cancelled",
  });
  await expect(settle(gateway.files(caller, scope()).stat({ path: "/left" }))).rejects.toMatchObject({
    kind: "notFound",
  });
});

test("a repeated start returns the part size of the first attempt", async () => {
  const { settle } = simulated;
  const upload = uploadOf("d".repeat(32));
  await settle(start(upload));
  expect(await settle(start({ ...upload, bodyBytesMax: 99_999 }))).toBe(partSizeBytes);
});

test("checksums that are stated at the commit are compared with the stored parts", async () => {
  const { settle, scope } = simulated;
  const uploadId = "e".repeat(32);
  const parts = [new Uint8Array(partSizeBytes).fill(1), new Uint8Array(50_000).fill(2)];
  await settle(start(uploadOf(uploadId)));
  for (const [part, bytes] of parts.entries())
    await settle(simulated.gateway.files(caller, scope()).uploads.storePart({ uploadId, part, source: once(bytes) }));
  const commit = (sha256: Uint8Array, partSha256s: Uint8Array[] = []) =>
    settle(
      simulated.gateway
        .files(caller, scope())
        .uploads.commit({ uploadId, sizeBytes: BigInt(sizeBytes), sha256, partSha256s }),
    );
  const whole = sha256Of(concatBytes(parts));
  const swapped = parts.map((bytes) => sha256Of(bytes)).reverse();
  await expect(commit(new Uint8Array(32))).rejects.toMatchObject({ kind: "checksumMismatch" });
  await expect(commit(new Uint8Array(0), swapped)).rejects.toMatchObject({ kind: "checksumMismatch" });
  await expect(commit(whole, swapped)).rejects.toMatchObject({ kind: "checksumMismatch" });
  const entry = await commit(whole);
  expect(toHex(entry.sha256)).toBe(toHex(whole));
  expect(await commit(whole)).toEqual(entry);
  await expect(commit(new Uint8Array(32))).rejects.toMatchObject({ kind: "invalidArgument" });
  await expect(commit(whole, swapped)).rejects.toMatchObject({ kind: "invalidArgument" });
});

test("a commit that cannot read the parts fails as unavailable, and succeeds when the nodes are online again", async () => {
  const { gateway, cluster, scope, settle, signIn } = await startSimulatedGateway({ partSizeBytes });
  const { caller: owner } = await signIn();
  const uploads = () => gateway.files(owner, scope()).uploads;
  const bytes = new Uint8Array(50_000).fill(7);
  const upload = { uploadId: "a".repeat(32), sizeBytes: BigInt(bytes.length) };
  await settle(uploads().start({ parent: { id: 0n }, name: "late.bin" }, upload));
  await settle(uploads().storePart({ uploadId: upload.uploadId, part: 0, source: once(bytes) }));
  const commit = () => settle(uploads().commit({ ...upload, sha256: sha256Of(bytes) }));
  for (const node of cluster.nodes) node.kill();
  await expect(commit()).rejects.toMatchObject({ kind: "unavailable" });
  for (const node of cluster.nodes) node.start();
  expect(await commit()).toMatchObject({ name: "late.bin", sizeBytes: upload.sizeBytes });
});
