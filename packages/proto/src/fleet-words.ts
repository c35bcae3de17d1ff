/** The identifiers that the CLI and the web app use for the states of nodes, the kinds of drills and next steps. */
import { DrillKind } from "./gen/holdfast/fleet/v1/fleet_pb.ts";
import { Intent, Liveness } from "./gen/holdfast/model/v1/model_pb.ts";

const livenessWords = {
  [Liveness.UNSPECIFIED]: "unknown",
  [Liveness.LIVE]: "live",
  [Liveness.SUSPECT]: "suspect",
  [Liveness.DEAD]: "dead",
} as const satisfies Record<Liveness, string>;

const intentWords = {
  [Intent.UNSPECIFIED]: "unknown",
  [Intent.ACTIVE]: "active",
  [Intent.DRAINING]: "draining",
  [Intent.DRAINED]: "drained",
  [Intent.MAINTENANCE]: "maintenance",
  [Intent.REMOVED]: "removed",
  [Intent.FAILED]: "failed",
} as const satisfies Record<Intent, string>;

export type LivenessWord = (typeof livenessWords)[keyof typeof livenessWords];
export type IntentWord = (typeof intentWords)[keyof typeof intentWords];

/** Names a `Liveness`, which is the state that the leader observes of a node. */
export const livenessWord = (liveness: number): LivenessWord => wordFor(livenessWords, liveness);

/** Names an `Intent`, which is the state that an administrator has chosen for a node. */
export const intentWord = (intent: number): IntentWord => wordFor(intentWords, intent);

/** Looks up the value of an enum. A value that only a newer version knows is "unknown". */
function wordFor<Word>(words: Readonly<Partial<Record<number, Word>>>, value: number): Word | "unknown" {
  return words[value] ?? "unknown";
}

/** The names of the failure drills, in the order in which they are offered. */
export const drillWords = ["stop", "partition", "slow", "corrupt"] as const;

export type DrillWord = (typeof drillWords)[number];

/** The protocol's value for each drill. */
export const drillKinds: Readonly<Record<DrillWord, DrillKind>> = {
  stop: DrillKind.STOP,
  partition: DrillKind.PARTITION,
  slow: DrillKind.SLOW,
  corrupt: DrillKind.CORRUPT,
};

/** Names a `DrillKind`. A value that only a newer version knows is "unknown". */
export function drillWord(kind: number): DrillWord | "unknown" {
  return drillWords.find((word) => drillKinds[word] === kind) ?? "unknown";
}

/** The values of `Tolerance.action`, which selects the button for the recommended next step. */
export const nextStepActions = ["addMachine", "addMaster", "addGateway", "showMachine", "showNode"] as const;

export type NextStepAction = (typeof nextStepActions)[number];
