import { expect, test } from "vitest";
import { explainUnready, type RunningFacts } from "./plan.ts";

const ok = { isOk: true, text: "ready\n" };
const ready: RunningFacts = {
  exitedNames: [],
  haveNodesJoined: true,
  leader: { kind: "verdict", notReadyReason: "" },
  gateway: { answer: ok },
};

test.each<[string, Partial<RunningFacts>]>([
  ["with a gateway", {}],
  ["without a gateway", { gateway: undefined }],
])("a machine %s can be ready", (_name, facts) => expect(explainUnready({ ...ready, ...facts })).toBeUndefined());

test.each<[string, Partial<RunningFacts>]>([
  ["node-1 is not running", { exitedNames: ["node-1"] }],
  ["No leader has answered", { leader: { kind: "none" } }],
  ["has not joined the cluster", { haveNodesJoined: false }],
  ["Still copying.", { leader: { kind: "verdict", notReadyReason: "Still copying." } }],
  ["The gateway is not responding", { gateway: { answer: undefined } }],
  ["The gateway is not ready: No nodes.", { gateway: { answer: { isOk: false, text: "No nodes.\n" } } }],
])('a machine is not ready with the reason "%s"', (reason, facts) =>
  expect(explainUnready({ ...ready, ...facts })).toContain(reason),
);
