import { create } from "@bufbuild/protobuf";
import { GetOverviewResponseSchema } from "@holdfast/proto/machines/v1/machines";
import { GetClusterStatusResponseSchema } from "@holdfast/proto/master/v1/status";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import { expect, test } from "vitest";
import { headlineOf } from "./headline.ts";
import { snapshotFromWire } from "./snapshot.ts";

const nodes = (liveness: Liveness) => ({ nodes: [{ nodeId: 1, name: "node-1", liveness }] });
const dead = (subject: string) => ({
  kind: "machine_away",
  severity: "warning",
  subject,
  title: `${subject} is offline`,
});
const whole = "All 12,480 files have 3 replicas.";

test.each([
  ["all is well", {}, [], "ok", whole],
  ["a warning that is not about the data", {}, [{ kind: "backup_old", severity: "warning" }], "ok", whole],
  [
    "an offline machine, even after the repair",
    {},
    [dead("attic")],
    "warn",
    `attic is offline, but ${whole.toLowerCase()}`,
  ],
  [
    "many offline machines",
    {},
    "abcde".split("").map(dead),
    "warn",
    `a, b, c and 2 more are offline, but ${whole.toLowerCase()}`,
  ],
  ["a suspect node", nodes(Liveness.SUSPECT), [], "warn", `node-1 is not responding, but ${whole.toLowerCase()}`],
  [
    "an offline master",
    {},
    [{ kind: "master_away", title: "master-2 is offline" }],
    "warn",
    `master-2 is offline, but ${whole.toLowerCase()}`,
  ],
  ["too few", { chunks: { under: 14n } }, [], "warn", "14 chunks have too few replicas."],
  [
    "a repair",
    { chunks: { under: 14n }, repair: { activeChunks: 2n } },
    [],
    "warn",
    "Some files have too few replicas.",
  ],
  [
    "none",
    { chunks: { under: 14n, missing: 2n } },
    [dead("attic")],
    "crit",
    "attic is offline, and some files can't be read.",
  ],
  [
    "stripes",
    { protection: { hasStripes: true, failuresLeft: 1 } },
    [],
    "ok",
    "All 12,480 files can survive 1 machine failure.",
  ],
  [
    "folder classes on one machine",
    { protection: { hasFolderClasses: true } },
    [],
    "ok",
    "All 12,480 files can be read.",
  ],
  [
    "stripes without one machine",
    { protection: { hasStripes: true }, chunks: { under: 14n } },
    [dead("attic"), { kind: "no_redundancy", severity: "critical" }],
    "crit",
    "attic is offline, and 14 chunks have reduced protection.",
  ],
  [
    "a stronger class",
    { chunks: { under: 14n, converting: 14n } },
    [],
    "warn",
    "14 chunks are being converted to a stronger class.",
  ],
  ["damage", { chunks: { corrupt: 1n } }, [], "warn", "1 chunk has a damaged replica."],
  ["unknown is never green", nodes(Liveness.UNSPECIFIED), [], "unknown", "Some nodes have not reported yet."],
  [
    "a full disk",
    {},
    [{ kind: "disk_filling", title: "A disk is full" }],
    "warn",
    `A disk is full, but ${whole.toLowerCase()}`,
  ],
  [
    "several full disks",
    {},
    [{ kind: "disk_filling" }, { kind: "disk_filling" }],
    "warn",
    `2 disks are nearly full, but ${whole.toLowerCase()}`,
  ],
  [
    "a failed node",
    { nodes: [{ name: "node-2", liveness: Liveness.LIVE, intent: Intent.FAILED }], chunks: { under: 14n } },
    [],
    "warn",
    "node-2 is marked as failed, and 14 chunks have too few replicas.",
  ],
  ["empty", { files: {} }, [], "ok", "The cluster is ready for your files."],
  ["without nodes", { files: {}, nodes: [] }, [], "warn", "No node has joined yet."],
])("%s", (_name, fields, problems, tone, text) => {
  const status = create(GetClusterStatusResponseSchema, {
    // The only negative number in a status comes from a clock that is behind.
    nodes: [{ nodeId: 1, name: "node-1", liveness: Liveness.LIVE, clockAheadMs: -40n }],
    replication: 3,
    files: { total: 12_480n },
    ...fields,
  });
  const snapshot = snapshotFromWire(create(GetOverviewResponseSchema, { problems }), status);
  expect(headlineOf(snapshot)).toMatchObject({ tone, text });
});

test.each([
  [36n, "All 36 files and 36 more in the trash have 3 replicas."],
  [71n, "1 file and 71 more in the trash have 3 replicas."],
  [72n, "All 72 files (in the trash) have 3 replicas."],
])("counts %s trashed files separately", (trashedFileCount, text) => {
  const status = create(GetClusterStatusResponseSchema, {
    ...nodes(Liveness.LIVE),
    replication: 3,
    files: { total: 72n },
  });
  const overview = create(GetOverviewResponseSchema, { capacity: { trashedFileCount } });
  expect(headlineOf(snapshotFromWire(overview, status)).text).toBe(text);
});

const current = { isCurrent: true };
const older = { isCurrent: false };

test.each([
  ["1 file has too few replicas.", 14n, [current, older], false],
  ["At least 2 files have too few replicas.", 14n, [current, current], true],
  ["14 chunks have too few replicas.", 14n, [older], false],
  ["All 9 files have 3 replicas.", 0n, [current], false],
])("with the list of files at risk: %s", (text, under, files, hasMore) => {
  const fields = { ...nodes(Liveness.LIVE), replication: 3, files: { total: 9n }, chunks: { under } };
  const snapshot = snapshotFromWire(create(GetOverviewResponseSchema), create(GetClusterStatusResponseSchema, fields));
  expect(headlineOf(snapshot, { files, hasMore }).text).toBe(text);
});

test("chunks that a restore has not copied back yet are not reported as unreadable files", () => {
  const status = create(GetClusterStatusResponseSchema, { ...nodes(Liveness.LIVE), chunks: { missing: 2n } });
  const overview = create(GetOverviewResponseSchema, { restore: { totalBytes: 9n, missingBytes: 2n } });
  expect(headlineOf(snapshotFromWire(overview, status))).toMatchObject({
    tone: "warn",
    text: "Files are being restored.",
  });
});
