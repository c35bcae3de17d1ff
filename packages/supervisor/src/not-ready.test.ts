import { expect, test } from "vitest";
import { explainNotReady, type StartState } from "./not-ready.ts";

const origin = "http://127.0.0.1:8080";
const waiting: StartState = { runPath: "/data/run", ended: [], leaderTrouble: undefined, gateway: undefined };

test.each<[string, Partial<StartState>]>([
  ["No node on this machine has joined the cluster yet. See /data/run/node-1.log", {}],
  ["No node on this machine has joined", { gateway: { origin, answer: { isOk: true, text: "ready\n" } } }],
  [`is not responding at ${origin}. See /data/run/gateway-1.log.`, { gateway: { origin, answer: undefined } }],
  [
    "reports: Start the missing nodes. For details",
    { gateway: { origin, answer: { isOk: false, text: "Start the missing nodes\n" } } },
  ],
  [
    "master-1 has exited (the disk is full). See /data/run/master-1.log. No master leads.",
    { ended: [{ name: "master-1", reason: "the disk is full" }], leaderTrouble: "No master leads." },
  ],
])("explains a start that is not ready: %s", (words, state) => {
  expect(explainNotReady({ ...waiting, ...state })).toContain(words);
});
