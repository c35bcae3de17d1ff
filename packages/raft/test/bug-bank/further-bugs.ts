import type { Defect, Patch } from "@holdfast/tests-defects";
import { noWaitAfterStart } from "./lease-bugs.ts";

const inMembership = (file: string, find: string, replace: string): Patch => ({
  file: `packages/raft/src/node/membership/${file}`,
  find,
  replace,
});

const inPeerListener = (find: string, replace: string): Patch => ({
  file: "packages/raft/src/node/peer-listener.ts",
  find,
  replace,
});

/** Bugs outside the core. Each has a dedicated test that detects it. */
export const furtherBugs: readonly Defect[] = [
  {
    name: "logCutAtDamage",
    patches: [
      {
        file: "packages/raft/src/log-store/replay.ts",
        find: "this.#trimWindow(this.#windowBytesMax)",
        replace: "this.#trimWindow(this.#windowBytesMax), this.#cutFrom(this.#missing[0]?.from ?? Infinity)",
      },
    ],
  },
  {
    name: "promisesForgotten",
    patches: [inMembership("promises.ts", "stored ?? new Uint8Array()", "new Uint8Array()")],
  },
  {
    name: "leaderWordUnheard",
    patches: [inPeerListener("this.#options.members.promises.noteHeld(peer, incarnation, held)", "undefined")],
  },
  {
    name: "leaderTermUnheard",
    patches: [inMembership("promises.ts", "isOfLeader(message)", "false")],
  },
  {
    name: "newTermNotedLate",
    patches: [inMembership("promises.ts", "!this.#isUrgent", "true")],
  },
  {
    name: "votesUnvouched",
    patches: [
      inMembership(
        "bootstrap.ts",
        "this.#unheard.size === 0 || this.#ticks >= this.#options.confirmationTicksMax",
        "true",
      ),
      // The lease's wait after startup is removed too. It lasts nearly as long as the wait being tested, so it would
      // hide this bug.
      ...noWaitAfterStart,
    ],
  },
  {
    name: "welcomeIsEnough",
    patches: [
      inMembership("admission.ts", 'answers.some(({ peerStatus }) => peerStatus !== "member")', "false"),
      inMembership(
        "admission.ts",
        "this.#confirmedFounders",
        "answers.length > 0 ? nobodyKnown : this.#confirmedFounders",
      ),
    ],
  },
  {
    name: "foundersForgotten",
    patches: [inPeerListener("this.#options.members.promises.cofounders", "new Map()")],
  },
  {
    name: "joinersVouch",
    patches: [
      inMembership(
        "admission.ts",
        'isGroup ? { kind: "join", cofounders: nobodyKnown } : { kind: "found", cofounders: heard }',
        '{ kind: isGroup ? "join" : "found", cofounders: heard }',
      ),
    ],
  },
];
