import { create } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { GetClusterStatusResponseSchema } from "@holdfast/proto/master/v1/master";
import { Liveness } from "@holdfast/proto/model/v1/model";
import { expect, test } from "vitest";
import { clusterFromWire } from "./cluster.ts";
import { headlineOf } from "./headline.ts";

const well = clusterFromWire(
  create(GetClusterStatusResponseSchema, {
    // A clock that is behind is the one negative number in a status.
    nodes: [{ nodeId: 1, name: "node-1", liveness: Liveness.LIVE, clockAheadMs: -40n }],
    replication: 3,
    chunks: { total: 900n, healthy: 900n },
    files: { total: 12_480n, bytes: 5n },
  }),
);
const node = must(well.nodes[0], "there is a node");

test.each([
  ["all is well", well, "ok", "All 12\u202f480 files have 3 confirmed copies."],
  [
    "something else endangers the cluster",
    { ...well, cautions: ["master-2 cannot be reached."] },
    "warn",
    "All 12\u202f480 files have 3 confirmed copies.",
  ],
  [
    "under-replicated",
    { ...well, chunks: { ...well.chunks, under: 14 } },
    "warn",
    "14 of 900 chunks have fewer than 3 copies. Every file can be read.",
  ],
  [
    "missing wins over under",
    { ...well, nodes: [{ ...node, liveness: "dead" as const }], chunks: { ...well.chunks, under: 14, missing: 2 } },
    "crit",
    "2 chunks have no readable copy. Bring back the nodes that hold them.",
  ],
  [
    "missing, and no node to bring back",
    { ...well, chunks: { ...well.chunks, missing: 2 } },
    "crit",
    "2 chunks have no readable copy, and no node is away.",
  ],
  [
    "damaged",
    { ...well, chunks: { ...well.chunks, corrupt: 1 } },
    "warn",
    "1 chunk has a damaged copy. Every file can still be read.",
  ],
  [
    "unknown is never green",
    { ...well, nodes: [{ ...node, liveness: "unknown" as const }] },
    "unknown",
    "Waiting for the nodes to report. Nothing is known to be missing.",
  ],
  ["empty", { ...well, files: { total: 0, bytes: 0 } }, "ok", "No files yet. The cluster is ready."],
  [
    "empty and not ready",
    { ...well, files: { total: 0, bytes: 0 }, cautions: ["master-2 cannot be reached."] },
    "warn",
    "No files yet.",
  ],
])("%s", (_name, cluster, tone, text) => expect(headlineOf(cluster)).toEqual({ tone, text }));
