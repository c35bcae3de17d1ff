import { must } from "@holdfast/base";
import { beforeEach, describe, expect, test } from "vitest";
import { isFinished, wholeFileKey, type UploadItem } from "./upload-item.ts";
import { UploadQueue } from "./upload-queue.ts";
import { retriesMax } from "./upload-retries.ts";

const limits = { partSizeBytes: 2 ** 23, requestsMax: 2, partsPerFileMax: 1, foldersMax: 1 };
const failedAt = { nowMs: 0, jitter: 0 };

let queue: UploadQueue;
let batchId: number;

const add = (count: number, sizeBytes: number): UploadItem[] =>
  Array.from({ length: count }, () => queue.add(batchId, { name: "file", folderPath: "", sizeBytes }));
/** Returns the files of each request that is due. */
const drain = (nowMs = 0): UploadItem[][] =>
  queue.drain(nowMs).flatMap((effect) => {
    if (effect.kind === "putGroup") return [effect.puts.map(({ item }) => item)];
    return "item" in effect && effect.kind !== "stop" ? [[effect.item]] : [];
  });
const countsOf = (requests: readonly UploadItem[][]) => requests.map(({ length }) => length);

beforeEach(() => {
  let idCount = 0;
  queue = new UploadQueue(limits, () => `id ${++idCount}`);
  batchId = queue.openBatch({ parentId: 1, folderName: "My files" });
});

describe("groups of small files", () => {
  test.each([
    [0, 128],
    [16 * 1024, 56],
    [128 * 1024, 7],
    [128 * 1024 + 1, 1],
  ])("files of %i bytes are sent %i at a time", (sizeBytes, count) => {
    add(300, sizeBytes);
    expect(countsOf(drain())).toEqual([count, count]);
  });

  test("a group counts as one request, and skips the larger files between its members", () => {
    const [before, large, after] = [add(2, 10), add(2, 2 ** 20), add(2, 10)];
    expect(drain()).toEqual([[...before, ...after], large.slice(0, 1)]);
    queue.groupEnded([...before, ...after]);
    for (const { id } of [...before, ...after]) queue.completed(id);
    expect(drain()).toEqual([large.slice(1)]);
  });

  test("files of different batches never share a request", () => {
    const first = add(3, 10);
    batchId = queue.openBatch({ parentId: 1, folderName: "My files" });
    const second = add(3, 10);
    expect(drain()).toEqual([first, second]);
  });

  test("cancelling a file stops its group's request, and the other files are sent again with the same ids", () => {
    const [cancelled, ...others] = add(4, 10);
    const ids = others.map(({ uploadId }) => uploadId);
    drain();
    queue.cancel(must(cancelled, "it was added").id);
    const effects = queue.drain(0);
    expect(effects).toContainEqual({ kind: "stop", item: cancelled });
    expect(effects.at(-1)).toMatchObject({ kind: "putGroup", puts: ids.map((uploadId) => ({ item: { uploadId } })) });
    expect(cancelled?.status).toBe("cancelled");
  });

  test("a file cannot be cancelled once its whole group has been sent, because it is probably stored", () => {
    const group = add(4, 10);
    drain();
    for (const { id } of group) queue.progressed(id, wholeFileKey, 10);
    queue.cancel(must(group[0], "it was added").id);
    expect([drain(), group.some(isFinished)]).toEqual([[], false]);
  });

  test("after temporary failures, the files stay together until their last attempt", () => {
    const group = add(4, 10);
    for (let attempt = 0; attempt < retriesMax; attempt++) {
      expect(countsOf(drain(60_000))).toEqual([4]);
      queue.groupEnded(group);
      for (const { id } of group) queue.failed(id, { kind: "retryable", message: "" }, failedAt);
    }
    expect(countsOf(drain(60_000))).toEqual([1, 1]);
  });

  test("refused groups are halved until each file is sent alone", () => {
    add(8, 0);
    for (const counts of [[8], [4, 4], [2, 2]]) {
      const groups = drain();
      expect(countsOf(groups)).toEqual(counts);
      for (const group of groups) queue.groupRefused(group);
    }
    expect(queue.drain(0).filter(({ kind }) => kind !== "stop")).toMatchObject([
      { kind: "putWhole" },
      { kind: "putWhole" },
    ]);
  });
});
