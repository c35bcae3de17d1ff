import type { Patch } from "@holdfast/tests-defects";
import type { PlantedBug } from "./planted-bug.ts";

const inGroupRest = (find: string, replace: string): Patch => ({
  file: "packages/raft/src/node/group-rest.ts",
  find,
  replace,
});

/** Bugs that other stores had when they let idle groups sleep. The simulator of the whole cluster must find them too. */
export const restBugs: readonly PlantedBug[] = [
  {
    name: "restingFollowerIgnoresCandidate",
    about: "a resting follower is not woken by another follower that wants to be elected",
    seenIn: "TiKV #16429, #18916",
    patches: [
      inGroupRest('input.kind === "arrived"', 'input.kind === "arrived" && input.message.kind !== "voteRequest"'),
      inGroupRest('input.kind === "peerWoke"', 'input.kind === "peerWoke" && this.#view?.role === "leader"'),
    ],
    finder: "rest",
  },
  {
    name: "followerWakesAlone",
    about: "a follower wakes without waking its leader, and then deposes it",
    seenIn: "CockroachDB #9372, #104057",
    patches: [inGroupRest("this.#options.wakeOthers()", "undefined")],
    finder: "rest",
  },
  {
    name: "restsDuringCatchUp",
    about: "a group rests while a member is catching up or changing its role",
    seenIn: "TiKV #18233, #9505",
    patches: [inGroupRest("!isSettled || !areAllReady", "false")],
    finder: "rest",
  },
];
