import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { decideRepairBegan, eventsOfCrashes, machineChanged } from "@holdfast/domain/cluster";
import type { DomainEvent } from "@holdfast/domain/kernel";
import { DomainWorld } from "@holdfast/domain/testing/domain-world";
import { ListEventsRequestSchema } from "@holdfast/proto/master/v1/status";
import { expect, test } from "vitest";
import { whole } from "../controllers/testing/whole.ts";
import { eventLogProjection, listedBatchesMax } from "../projections/event-log.ts";
import { timelineEventsMax, timelineProjection } from "../projections/timeline.ts";
import { listEvents } from "./list-events.ts";

const noBytes = new Uint8Array(0);
const down = (nodeId: number) => ({ kind: "nodeDown", nodeId, reason: "no heartbeat", drillId: 0 }) as const;
const crash = { crashId: 7, name: "node-2", reason: "signal SIGKILL", count: 1, isRestarted: true, ageMs: 0 };

/** Creates three nodes. The machine "attic" runs two of them. */
function cluster() {
  const world = new DomainWorld();
  let index = 0;
  /** Lists events without applying them. */
  const project = (events: readonly DomainEvent[], actor = "test"): void => {
    const batch = { requestId: "", actor, atMs: world.atMs, events, outcome: noBytes, sequence: ++index };
    for (const projection of [eventLogProjection, timelineProjection]) projection(world.tables, { index, batch });
  };
  const happen = (events: readonly DomainEvent[], actor?: string): void => {
    world.fold(events);
    project(events, actor);
  };
  const roles = { wantsMaster: true, masters: [], hasGateway: true, gatewayUrl: "", replicationGoal: 0 };
  const identity = { machineId: 1, name: "attic", host: "attic", secretSha256: noBytes, joinTokenId: 0 };
  world.fold([machineChanged({ ...roles, ...identity, nodeIds: [1, 2], isRemoved: false }, "joined")]);
  const list = (request: MessageInitShape<typeof ListEventsRequestSchema>) =>
    whole(listEvents(world.tables, create(ListEventsRequestSchema, request))).events;
  const summaries = (request: Parameters<typeof list>[0]) => list(request).map(({ summary }) => summary);
  return { world, project, happen, list, summaries };
}

test("events are filtered by machine, node, kind, words and time, and name the person who acted", () => {
  const { world, happen, list, summaries } = cluster();
  const { userId } = world.user("mia@example.org");
  happen([down(3)]);
  const untilMs = BigInt(world.atMs);
  happen([{ kind: "nodeDraining", nodeId: 1, reason: "", copiesTotal: 12 }], `user:${userId}`);
  happen(eventsOfCrashes(world.tables, 1, [crash, { ...crash, crashId: 8, name: "master-1", isRestarted: false }]));

  expect(summaries({ machine: "attic" })).toEqual([
    "master-1 crashed and was not restarted",
    "node-2 crashed and was restarted",
    "Node node-1 started draining its 12 replicas",
  ]);
  expect(summaries({ node: "node-2" })).toEqual(["node-2 crashed and was restarted"]);
  expect(list({ kinds: ["change"] })).toMatchObject([{ detail: "by mia@example.org", severity: "info" }]);
  expect(summaries({ text: "HEARTBEAT node-3" })).toEqual(["node-3 went offline"]);
  expect(summaries({ untilMs })).toEqual(["node-3 went offline"]);
  expect(list({})).toEqual(list({ isClusterOnly: true }));
  // A page ends after a whole batch.
  expect(summaries({ isClusterOnly: true, limit: 1 })).toHaveLength(2);
  expect(summaries({ isClusterOnly: true, beforeIndex: 3n, afterIndex: 1n })).toHaveLength(1);
  expect(() => list({ machine: "cellar" })).toThrow("There is no machine cellar.");
  expect(() => list({ kinds: ["gossip"] })).toThrow("The valid kinds are");
});

test("file events, sign-ins and a flood of damaged replicas do not push a failure out of the timeline", () => {
  const { project, list } = cluster();
  project([down(1)]);
  for (let count = 0; count <= Math.max(listedBatchesMax, timelineEventsMax); count++)
    project([
      { kind: "sessionEnded", tokenSha256: noBytes },
      { kind: "replicaLost", nodeId: 2, chunkIds: [count], reason: "corrupt", drillId: 0 },
    ]);
  expect(list({ kinds: ["failure"] })).toMatchObject([
    { summary: "The replica of chunk 0 on node-2 is damaged", detail: "and 10000 similar events" },
    { summary: "node-1 went offline", detail: "no heartbeat" },
  ]);
  expect(list({ kinds: ["account"], beforeIndex: 4n })).toMatchObject([{ index: 3n }]);
});

test("a crash that is reported again is one event", () => {
  const { world, happen } = cluster();
  happen(eventsOfCrashes(world.tables, 1, [crash]));
  expect(eventsOfCrashes(world.tables, 1, [crash, { ...crash, crashId: 8 }])).toMatchObject([{ crashId: 8 }]);
});

test("a repair soon after another repair is only listed if a node has failed in between", () => {
  const { world, happen } = cluster();
  happen([{ kind: "repairEnded", durationMs: 1, missingCount: 0 }]);
  const began = (afterMs: number) => decideRepairBegan(world.tables, 5, world.atMs + afterMs);
  expect(began(1000)).toMatchObject({ value: { events: [] } });
  expect(began(600_000)).toMatchObject({ value: { events: [{ chunkCount: 5 }] } });
  happen([down(1)]);
  expect(began(1000)).toMatchObject({ value: { events: [{ chunkCount: 5 }] } });
});
