import { expect, test } from "vitest";
import { JobQueue, type Lane } from "./job-queue.ts";

function queueOf(jobs: Readonly<Record<string, Lane>>): JobQueue<string> {
  const queue = new JobQueue<string>(10);
  for (const [job, lane] of Object.entries(jobs)) queue.add(job, lane);
  return queue;
}

function startAll(queue: JobQueue<string>): string[] {
  const job = queue.start(1);
  return job === undefined ? [] : [job, ...startAll(queue)];
}

test("pictures come before texts, and nothing starts in the background while people wait", () => {
  const queue = queueOf({ photo: "pictures", text: "documents", pdf: "conversions", index: "background", scan: "ocr" });
  expect(startAll(queue)).toEqual(["photo", "pdf"]);
  queue.finish("photo");
  expect(startAll(queue)).toEqual(["text", "index", "scan"]);
});

test("long jobs run one at a time, OCR last, and keep no picture waiting", () => {
  const queue = queueOf({ a: "conversions", b: "conversions", c: "background", d: "background", scan: "ocr" });
  expect(startAll(queue)).toEqual(["b", "d"]);
  queue.add("photo", "pictures");
  expect(startAll(queue)).toEqual(["photo"]);
});

test("a brief job does not wait for a long one in the background", () => {
  const queue = queueOf({ film: "background" });
  expect(startAll(queue)).toEqual(["film"]);
  for (const job of ["a", "b"]) queue.add(job, "brief");
  expect(startAll(queue)).toEqual(["b"]);
});

test("a job that somebody waits for never goes back to the background, and is not started twice", () => {
  const queue = queueOf({ other: "background", text: "background" });
  queue.add("text", "documents");
  queue.add("text", "background");
  expect(startAll(queue)).toEqual(["text", "other"]);
  queue.add("text", "documents");
  expect(queue.waitingCount).toBe(0);
});
