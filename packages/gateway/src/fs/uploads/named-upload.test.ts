import { hash } from "node:crypto";
import { concatBytes } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { beforeAll, expect, test } from "vitest";
import { apiOf } from "../../testing/calls.ts";
import { startSimulatedGateway, type SimulatedGateway } from "../../testing/simulated-gateway.ts";
import type { Caller } from "../caller.ts";
import { once } from "../limits/incoming-bytes.ts";
import type { WriteRules } from "../refs.ts";
import type { JoinedFile } from "./named-upload.ts";

const segmentBytes = 65_536;

let simulated: SimulatedGateway;
let caller: Caller;
beforeAll(async () => {
  simulated = await startSimulatedGateway({ segmentBytes });
  ({ caller } = await simulated.signIn());
});

const filled = (lengthBytes: number, value: number) => new Uint8Array(lengthBytes).fill(value);
const sha1 = (bytes: Uint8Array) => hash("sha1", bytes);
const files = () => simulated.gateway.files(caller, simulated.scope());
const api = () => apiOf(simulated.gateway, caller, simulated.scope());

/** Returns a named upload on which each call is a separate request. */
function uploadNamed(name: string) {
  const { settle } = simulated;
  const upload = () => files().namedUpload(name);
  return {
    start: (sizeBytes = 0) => settle(upload().start({ sizeBytes })),
    store: (number: number, bytes: Uint8Array | AsyncIterable<Uint8Array>) =>
      settle(
        upload().storePiece({ number, name: `n${number}`, source: bytes instanceof Uint8Array ? once(bytes) : bytes }),
      ),
    remove: (number: number) => settle(upload().deletePiece(number)),
    list: async () => (await settle(upload().get())).pieces.map((piece) => `${piece.name}:${piece.lengthBytes}`),
    abort: () => settle(upload().abort()),
    commit: (file: Partial<JoinedFile> = {}, rules: WriteRules = { onConflict: ConflictPolicy.REPLACE }) =>
      settle(upload().commit({ parent: { path: "/" }, name }, { requireComplete: () => {}, ...file }, rules)),
    async contentSha1() {
      const file = await settle(files().open({ path: `/${name}` }));
      return sha1(
        await simulated.readAll(file.read({ offsetBytes: 0, lengthBytes: file.sizeBytes }, simulated.scope())),
      );
    },
  };
}

async function* breakingAfter(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
  await simulated.process.timers.sleep(500);
  throw new Error("the connection broke");
}

test("pieces of any number and size, in any order, are joined by number", async () => {
  const upload = uploadNamed("any");
  await upload.start();
  const [short, long, tiny] = [filled(100, 1), filled(2.5 * segmentBytes, 2), filled(1, 3)];
  await upload.store(2 ** 53 - 2, filled(0, 0));
  await upload.store(2 ** 40, tiny);
  await upload.store(10, long);
  await upload.store(2, short);
  expect(await upload.list()).toEqual(["n2:100", "n10:163840", `n${2 ** 40}:1`, `n${2 ** 53 - 2}:0`]);
  const whole = sha1(concatBytes([short, long, tiny]));
  const entry = await upload.commit({ clientChecksums: `SHA1:${whole}`, modifiedAtMs: 1234n });
  expect(entry).toMatchObject({ sizeBytes: 163_941n, modifiedAtMs: 1234n, clientChecksums: `SHA1:${whole}` });
  expect(await upload.contentSha1()).toBe(whole);
  await expect(upload.commit()).rejects.toMatchObject({ kind: "notFound" });
});

test("an interrupted piece is not listed, and does not replace an earlier piece with the same number", async () => {
  const upload = uploadNamed("broken");
  await upload.start();
  await upload.store(1, filled(5, 1));
  for (const number of [1, 1, 2])
    await expect(upload.store(number, breakingAfter(filled(2.5 * segmentBytes, 9)))).rejects.toThrow();
  expect(await upload.list()).toEqual(["n1:5"]);
  const { uploads } = await simulated.settle(api().listUploads({}));
  // Parts 1 and 2 keep two segments each, because the second attempt at part 1 freed those of the first attempt.
  expect(uploads).toMatchObject([{ name: "broken", folderPath: "", storedBytes: BigInt(5 + 4 * segmentBytes) }]);
  await upload.store(3, filled(7, 3));
  await upload.store(3, filled(6, 4));
  await upload.store(4, filled(7, 5));
  await upload.remove(4);
  await upload.commit();
  expect(await upload.contentSha1()).toBe(sha1(concatBytes([filled(5, 1), filled(6, 4)])));
});

test("a refused commit stores no file and keeps the pieces", async () => {
  const upload = uploadNamed("refused");
  await upload.start(10);
  await upload.store(0, filled(6, 1));
  await expect(upload.commit()).rejects.toMatchObject({ kind: "invalidArgument" });
  await upload.store(6, filled(4, 1));
  const wrong = { clientChecksums: `SHA1:${sha1(filled(10, 2))}` };
  await expect(upload.commit(wrong)).rejects.toMatchObject({ kind: "checksumMismatch" });
  await expect(upload.commit({}, { ifVersionId: 77n })).rejects.toMatchObject({ kind: "versionConflict" });
  await expect(upload.contentSha1()).rejects.toMatchObject({ kind: "notFound" });
  await upload.commit();
  expect(await upload.contentSha1()).toBe(sha1(filled(10, 1)));
});

test("an upload's name is reserved while the upload is open, and can be reused immediately afterwards", async () => {
  const upload = uploadNamed("again");
  for (const value of [1, 2]) {
    await upload.start();
    await expect(upload.start()).rejects.toMatchObject({ kind: "nameTaken" });
    await upload.store(0, filled(3, 9));
    await upload.abort();
    await upload.start();
    expect(await upload.list()).toEqual([]);
    await upload.store(0, filled(3, value));
    await upload.commit();
    expect(await upload.contentSha1()).toBe(sha1(filled(3, value)));
  }
});

test("the API for uploads in parts can cancel a named upload, but not otherwise use it", async () => {
  const upload = uploadNamed("other calls");
  await upload.start();
  const { uploadId = "" } = await simulated.settle(files().namedUpload("other calls").get());
  const part = { uploadId, part: 0, source: once(filled(3, 1)) };
  await expect(simulated.settle(files().uploads.storePart(part))).rejects.toMatchObject({ kind: "notFound" });
  await expect(simulated.settle(api().commitUpload({ uploadId }))).rejects.toMatchObject({ kind: "notFound" });
  await simulated.settle(api().abortUpload({ uploadId }));
  await expect(upload.list()).rejects.toMatchObject({ kind: "notFound" });
});

test("a named upload can be resumed for a week", async () => {
  const upload = uploadNamed("late");
  await upload.start();
  await upload.store(0, filled(3, 1));
  await simulated.advanceDate(6 * 86_400_000);
  expect(await upload.list()).toEqual(["n0:3"]);
  await simulated.advanceDate(2 * 86_400_000);
  await expect(upload.list()).rejects.toMatchObject({ kind: "notFound" });
  await upload.start();
});
