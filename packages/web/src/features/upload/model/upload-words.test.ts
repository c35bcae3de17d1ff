import { expect, test } from "vitest";
import { describeStop, progressOf } from "./batch-progress.ts";
import { describeDifference } from "./difference.ts";
import { makeItem, type UploadItem } from "./upload-item.ts";
import { headlineOf, panelRows, problemsOf, summarize } from "./upload-summary.ts";

let lastId = 0;

function item(path: string, state: Partial<UploadItem> = {}): UploadItem {
  const folders = path.split("/");
  const upload = { name: folders.pop() ?? "", folderPath: folders.join("/"), sizeBytes: 200_000_000 };
  return { ...makeItem(++lastId, 1, { ...upload, uploadId: "", choice: "ask" }), ...state };
}

function stopOf(items: readonly UploadItem[], isCounted = true, earlierCount = 0): string | undefined {
  const progress = progressOf(items, { isCounted, earlierCount });
  return progress && describeStop(progress);
}

test("an interrupted upload names the incomplete items and reports its progress", () => {
  const arrived = [item("Manual/a/1", { status: "done" }), item("Manual/2", { status: "identical" })];
  const manual = [...arrived, item("Manual/3", { status: "failed" }), item("Manual/4", { status: "cancelled" })];
  expect(stopOf([...manual, item("beside it", { status: "done" })])).toBe(
    "The upload of Manual stopped at 2 of 3 files",
  );
  expect(stopOf([...manual, item("x"), item("y")], true, 10)).toBe(
    "The upload of Manual and 2 more stopped at 12 of 15 files",
  );
  expect(stopOf(arrived, false)).toBe("The upload of Manual stopped at 2 of at least 2 files");
  expect(stopOf([...arrived, item("film.mp4", { storedBytes: 50_000_000 })])).toBe(
    "The upload of film.mp4 stopped at 50 MB of 200 MB",
  );
  expect(stopOf([item("film.mp4")])).toBe("The upload of film.mp4 stopped before it finished");
  expect(stopOf(arrived)).toBeUndefined();
});

test("each dropped folder is one row, placed by its most active file", () => {
  const rows = panelRows([
    item("waits"),
    item("Manual/1", { status: "done" }),
    item("Manual/a/2", { status: "uploading" }),
    item("Manual/3", { batchId: 2, status: "done" }),
  ]);
  expect(rows.map(({ folderName, items }) => [folderName, ...items.map(({ name }) => name)])).toEqual([
    ["Manual", "2", "1"],
    ["", "waits"],
    ["Manual", "3"],
  ]);
});

test("identical files need no attention and do not count as uploaded", () => {
  const identical = item("a", { status: "identical" });
  expect(headlineOf(summarize([identical]), undefined)).toBe("Nothing to upload");
  expect(headlineOf(summarize([identical, item("b", { status: "done" })]), undefined)).toBe("1 file uploaded");
});

test("files that do not fit share one message", () => {
  const failed = (name: string, problem: string, isOutOfSpace: boolean) =>
    item(name, { status: "failed", problem, isOutOfSpace });
  expect(
    problemsOf([failed("a", "It needs 16 MB.", true), failed("b", "Gone", false), failed("c", "1 MB", true)]),
  ).toMatchObject([
    { subject: "a", message: "It needs 16 MB. 1 other file did not fit either." },
    { subject: "b", message: "Gone" },
  ]);
});

test("the difference between two files is described in one line", () => {
  const stored = { sizeBytes: 352_000, modifiedAtMs: 50_000 };
  expect([
    describeDifference({ sizeBytes: 265_000, modifiedAtMs: 60_000 }, stored),
    describeDifference({ sizeBytes: 352_000, modifiedAtMs: 10_000 }, stored),
  ]).toEqual(["Newer · 265 kB instead of 352 kB", "Older · Same size (352 kB), different content"]);
});
