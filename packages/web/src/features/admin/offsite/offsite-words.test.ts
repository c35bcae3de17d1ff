import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { FolderRestoreReportSchema } from "@holdfast/proto/offsite/v1/folder_restore";
import { JobProgress_Phase, JobState, TargetSettingsSchema } from "@holdfast/proto/offsite/v1/model";
import { JobSchema, TargetSchema } from "@holdfast/proto/offsite/v1/offsite";
import { expect, test } from "vitest";
import { outcomeOf, progressOf } from "./job-words.ts";
import { credentialsOf, draftOf, settingsOf } from "./target-draft.ts";
import { scheduleText, snapshotListNote, targetVerdict } from "./target-words.ts";

const contents = { snapshots: [{ snapshotId: "a", createdAtMs: 1n }] };

test.for<[string, MessageInitShape<typeof TargetSchema>, string]>([
  ["a complete snapshot", { status: { contents } }, "ok"],
  ["no snapshot", {}, "unknown"],
  ["only another cluster's snapshot", { status: { contents: { snapshots: [{ isForeign: true }] } } }, "unknown"],
  ["another backup key", { isReadOnly: true, status: { contents } }, "unknown"],
  ["a failed attempt", { status: { contents, failure: "The disk is full." } }, "warn"],
  ["an overdue backup", { isOverdue: true, status: { contents } }, "warn"],
  ["suspended backups", { isSuspended: true, status: { contents } }, "warn"],
  ["an incomplete snapshot", { status: { contents: { snapshots: [{ missingChunkCount: 1n }] } } }, "warn"],
  ["a directory on the data disk", { status: { contents: { ...contents, isOnDataDisk: true } } }, "warn"],
  ["a damaged snapshot", { status: { contents, damagedSnapshotIds: ["a"] } }, "crit"],
])("a target with %s has the right tone", ([, target, tone]) => {
  expect(targetVerdict(create(TargetSchema, target), 2).tone).toBe(tone);
});

test("a restored cluster does not claim that its target has no snapshots", () => {
  const target = create(TargetSchema, { isSuspended: true, status: { contents: {} } });
  expect(targetVerdict(target, 2).text).not.toContain("snapshot");
  expect(snapshotListNote(target.status, true)).toContain("may be missing");
  expect(snapshotListNote(target.status, false)).toBe("This target has no snapshots yet.");
});

test("a job that succeeded has a warning if it left anything out", () => {
  const job = (result = {}) => create(JobSchema, { state: JobState.SUCCEEDED, result });
  expect(outcomeOf(job({ snapshot: {}, verification: {}, pruning: {} })).tone).toBe("ok");
  for (const result of [
    { snapshot: { missingChunkCount: 1n } },
    { verification: { problems: ["An object is missing."] } },
    { pruning: { obstacle: "The bucket refuses deletions." } },
  ])
    expect(outcomeOf(job(result)).tone).toBe("warn");
  expect(outcomeOf(job(), create(FolderRestoreReportSchema, { failureCount: 1n })).tone).toBe("warn");
});

test("the progress of a job shows only the figures that are known", () => {
  const describe = (figures: object) => {
    const progress = { phase: JobProgress_Phase.COPYING, doneBytes: 1_000_000n, ...figures };
    return progressOf(create(JobSchema, { state: JobState.RUNNING, machine: "attic", progress }));
  };
  expect(describe({})).toEqual({ text: "Uploading on attic: 1.0 MB.", share: undefined });
  expect(describe({ totalBytes: 4_000_000n, remainingMs: 3000n })).toEqual({
    text: "Uploading on attic: 1.0 MB of 4.0 MB, about 3 s left.",
    share: 0.25,
  });
});

const settings = create(TargetSettingsSchema, {
  name: "cloud",
  location: "s3://backups/holdfast",
  endpoint: "https://s3.example.org",
  region: "garage",
  machine: "attic",
  intervalMinutes: 90,
  startMinute: 65,
  keepDaily: 3,
  keepMonthly: 1,
  verificationDays: 30,
  bytesPerSecondMax: 1_048_577n,
});

test("saving an unchanged form keeps every setting and the stored credentials", () => {
  expect(settingsOf(draftOf(settings))).toEqual(settings);
  expect(credentialsOf(draftOf(settings))).toBeUndefined();
  expect(scheduleText(settings)).toBe("Every 1 h 30 min, starting at 01:05 UTC");
});

test("the fields of a bucket are not sent after the type has been changed to a directory", () => {
  const draft = { ...draftOf(settings), kind: "directory", directory: "/mnt/usb", accessKeyId: "id" };
  expect(settingsOf(draft)).toMatchObject({ location: "/mnt/usb", endpoint: "", region: "" });
  expect(credentialsOf(draft)).toBeUndefined();
});
