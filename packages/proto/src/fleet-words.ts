/** The words by which the command line and the web app name the states of nodes and the kinds of drills. */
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

export type LivenessWord = (typeof livenessWords)[Liveness];
export type IntentWord = (typeof intentWords)[Intent];

/** Names the state that the leader observes of a node. A value that only a newer version knows is "unknown". */
export function livenessWord(liveness: Liveness): LivenessWord {
  return liveness in livenessWords ? livenessWords[liveness] : "unknown";
}

/** Names the state that an administrator has chosen for a node. A value that only a newer version knows is "unknown". */
export function intentWord(intent: Intent): IntentWord {
  return intent in intentWords ? intentWords[intent] : "unknown";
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

/** Names a kind of drill. A value that only a newer version knows is "unknown". */
export function drillWord(kind: DrillKind): DrillWord | "unknown" {
  return drillWords.find((word) => drillKinds[word] === kind) ?? "unknown";
}
