import { expect, test } from "vitest";
import { explainNotReady, type StartState } from "./not-ready.ts";

const origin = "http://127.0.0.1:8080";
const waiting: StartState = { runPath: "/data/run", ended: [], leaderTrouble: "", gateway: undefined };

test.each<[string, Partial<StartState>]>([
  ["No node of this machine has joined the cluster yet. Read /data/run/node-1.log", {}],
  ["No node of this machine has joined", { gateway: { origin, answer: { isOk: true, text: "ready\n" } } }],
  [`does not answer at ${origin}. Read /data/run/gateway-1.log.`, { gateway: { origin, answer: undefined } }],
  [
    "says: Start the missing nodes. More",
    { gateway: { origin, answer: { isOk: false, text: "Start the missing nodes\n" } } },
  ],
  [
    "master-1 has ended (the disk is full); read /data/run/master-1.log. No master leads.",
    { ended: [{ name: "master-1", reason: "the disk is full" }], leaderTrouble: "No master leads." },
  ],
])("a start that is not ready says: %s", (words, state) => {
  expect(explainNotReady({ ...waiting, ...state })).toContain(words);
});
