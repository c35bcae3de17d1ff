import { accountClient, linkClient } from "@holdfast/base";
import { expect, test } from "vitest";
import { JobQueue, type Lane } from "./job-queue.ts";

const [ann, bob, cat] = [accountClient(1), accountClient(2), accountClient(3)];

function queueOf(jobs: Readonly<Record<string, Lane>>): JobQueue<string> {
  const queue = new JobQueue<string>(10);
  for (const [job, lane] of Object.entries(jobs)) queue.add(job, lane, ann);
  return queue;
}

function startAll(queue: JobQueue<string>, workersMax = 1): string[] {
  const job = queue.start(workersMax);
  return job === undefined ? [] : [job, ...startAll(queue, workersMax)];
}

test("images come before texts, and nothing starts in the background while the same client waits", () => {
  const queue = queueOf({ photo: "pictures", text: "documents", pdf: "conversions", index: "background", scan: "ocr" });
  expect(startAll(queue)).toEqual(["photo", "pdf"]);
  queue.finish("photo");
  expect(startAll(queue)).toEqual(["text", "index", "scan"]);
});

test("long jobs run one at a time, OCR last, and keep no image waiting", () => {
  const queue = queueOf({ a: "conversions", b: "conversions", c: "background", d: "background", scan: "ocr" });
  expect(startAll(queue)).toEqual(["b", "d"]);
  queue.add("photo", "pictures", ann);
  expect(startAll(queue)).toEqual(["photo"]);
});

test("a brief job does not wait for a long one in the background", () => {
  const queue = queueOf({ film: "background" });
  expect(startAll(queue)).toEqual(["film"]);
  for (const job of ["a", "b"]) queue.add(job, "brief", ann);
  expect(startAll(queue)).toEqual(["b"]);
});

test("a job that somebody waits for never goes back to the background, and is not started twice", () => {
  const queue = queueOf({ other: "background", text: "background" });
  queue.add("text", "documents", ann);
  queue.add("text", "background", ann);
  expect(startAll(queue)).toEqual(["text", "other"]);
  queue.add("text", "documents", ann);
  expect(queue.waitingCount).toBe(0);
});

test("with one worker, an account and all its links cannot keep another account waiting", () => {
  const queue = queueOf({ heavy1: "documents", heavy2: "documents", pdf1: "conversions", pdf2: "conversions" });
  for (const linkId of [1, 2]) queue.add(`link${linkId}`, "pictures", linkClient(1, linkId, undefined));
  expect(startAll(queue)).toEqual(["heavy2", "link1", "pdf2"]);
  for (const lane of ["documents", "conversions", "brief", "ocr"] as const) queue.add(lane, lane, bob);
  queue.add("beyond the reserve", "documents", cat);
  expect(startAll(queue)).toEqual(["documents", "conversions", "brief", "ocr"]);
  for (const job of ["heavy2", "documents"]) queue.finish(job);
  expect(startAll(queue)).toContain("beyond the reserve");
});

test("a lone client gets all workers, and a free worker goes to the client with the fewest", () => {
  const queue = queueOf(Object.fromEntries([1, 2, 3, 4, 5, 6, 7].map((number) => [`a${number}`, "pictures"])));
  expect(startAll(queue, 4)).toEqual(["a7", "a6", "a5", "a4"]);
  for (const job of ["b1", "b2", "b3"]) queue.add(job, "documents", bob);
  expect(startAll(queue, 4)).toEqual(["b3"]);
  for (const job of ["a7", "a6"]) queue.finish(job);
  expect(startAll(queue, 4)).toEqual(["b2"]);
});

test("a flood drops only its own jobs, and cannot take over the job of another client", () => {
  const queue = new JobQueue<string>(3);
  queue.add("wanted", "pictures", bob);
  const dropped = ["a1", "a2", "wanted", "a3", "a4"].map((job) => queue.add(job, "pictures", ann));
  expect(dropped.filter((job) => job !== undefined)).toEqual(["a1", "a2"]);
  expect(startAll(queue).toSorted()).toEqual(["a4", "wanted"]);
});

test("if only one job may run, the least important job is interrupted for a user's job and queued again", () => {
  const queue = queueOf({ scan: "ocr" });
  expect(queue.start(1, 1)).toBe("scan");
  queue.add("index", "background", bob);
  expect([queue.start(1, 1), queue.jobToInterrupt(1)]).toEqual([undefined, undefined]);
  queue.add("photo", "pictures", bob);
  expect([queue.start(1, 1), queue.jobToInterrupt(1)]).toEqual([undefined, "scan"]);
  queue.requeue("scan");
  expect(startAll(queue)).toEqual(["photo", "index", "scan"]);
});

test("a background job is not interrupted once a user waits for it, or if the user's job could not start anyway", () => {
  const joined = queueOf({ early: "background" });
  joined.start(1, 1);
  joined.add("early", "pictures", ann);
  joined.add("photo", "pictures", bob);
  expect(joined.jobToInterrupt(1)).toBeUndefined();

  const busy = queueOf({ first: "pictures", index: "background" });
  expect(startAll(busy)).toEqual(["first", "index"]);
  busy.add("second", "pictures", ann);
  expect(busy.jobToInterrupt(1)).toBeUndefined();
});

test("if only one job may run, a conversion takes turns with thumbnails", () => {
  const queue = queueOf({ letter: "conversions", first: "pictures", second: "pictures", third: "pictures" });
  const order = Array.from({ length: 4 }, () => {
    const job = queue.start(1, 1) ?? "";
    queue.finish(job);
    return job;
  });
  expect(order).toEqual(["third", "letter", "second", "first"]);
});
