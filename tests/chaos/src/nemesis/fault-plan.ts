import { SeededChance } from "../workload/seeded-chance.ts";

/** The kinds of faults in every run. */
export const faultKinds = [
  "killLeader",
  "killMaster",
  "killNode",
  "killGateway",
  "pauseLeader",
  "pauseMaster",
  "pauseNode",
  "pauseGateway",
  "cutPair",
  "cutOneWay",
  "isolate",
  "isolateLeader",
  "partition",
  "fullDisk",
  "flipBytes",
  "deleteReplicas",
  "wrongClock",
  "restartEverything",
  "rollingRestart",
] as const;

/** The additional faults in each round of a run with a parity class. */
const stripeFaultKinds = ["loseChunks", "loseChunks", "powerOff", "changeClass"] as const;

export type FaultKind = (typeof faultKinds | typeof stripeFaultKinds)[number];

/**
 * A fault that is planned in advance. The target "leader" stands for whichever master is the leader when the fault is
 * injected.
 */
export interface PlannedFault {
  readonly kind: FaultKind;
  readonly targets: readonly string[];
  /** Duration. */
  readonly holdMs: number;
  /** Used only by clock faults. */
  readonly offsetMs: number;
}

/** Simultaneous faults, followed by a pause. */
export interface FaultStep {
  readonly faults: readonly PlannedFault[];
  readonly quietMs: number;
}

/** Processes that can be affected. */
export interface FaultWorld {
  readonly masters: readonly string[];
  readonly nodes: readonly string[];
  readonly gateways: readonly string[];
  readonly smallDisks: readonly string[];
  readonly canCut: boolean;
  /** The number of machines whose loss a parity class survives. It is undefined if the cluster keeps replicas. */
  readonly parityCount?: number | undefined;
  /** Kinds of faults to omit. */
  readonly without: readonly FaultKind[];
  readonly holdMsMin: number;
  readonly holdMsMax: number;
  readonly quietMsMax: number;
}

const exclusiveKinds: ReadonlySet<FaultKind> = new Set(["restartEverything", "rollingRestart"]);
const networkKinds: ReadonlySet<FaultKind> = new Set([
  "cutPair",
  "cutOneWay",
  "isolate",
  "isolateLeader",
  "partition",
  "powerOff",
]);
/** A machine stays off for at least this long, so that the leader gives up its members and rebuilds or dissolves them. */
const powerOffMsMin = 18_000;

/**
 * Yields an endless sequence of faults that is determined by the seed. Each round contains every kind of fault once, in
 * random order. About one step in three has two simultaneous faults. These affect different roles, so that a majority
 * of the masters and enough replicas remain available.
 */
export function* planFaults(seed: number, world: FaultWorld): Generator<FaultStep, never> {
  const chance = new SeededChance(seed, "faults");
  const allKinds = world.parityCount === undefined ? faultKinds : [...faultKinds, ...stripeFaultKinds];
  for (;;) {
    const kinds = [...chance.shuffle(allKinds.filter((kind) => isPossible(kind, world)))];
    for (let kind = kinds.shift(); kind !== undefined; kind = kinds.shift()) {
      const faults = [planFault(kind, chance, world)];
      if (!exclusiveKinds.has(kind) && chance.draw() < 0.35) {
        const at = kinds.findIndex((other) => goesWith(kind, other));
        if (at >= 0) faults.push(...kinds.splice(at, 1).map((other) => planFault(other, chance, world)));
      }
      yield { faults, quietMs: chance.between(500, world.quietMsMax) };
    }
  }
}

function isPossible(kind: FaultKind, world: FaultWorld): boolean {
  if (world.without.includes(kind)) return false;
  if (networkKinds.has(kind)) return world.canCut;
  return kind !== "fullDisk" || world.smallDisks.length > 0;
}

/**
 * Returns whether two faults can be combined. They must affect different parts of the cluster, and only one may affect
 * the network, because all network faults are healed together.
 */
function goesWith(kind: FaultKind, other: FaultKind): boolean {
  if (exclusiveKinds.has(kind) || exclusiveKinds.has(other)) return false;
  if ([kind, other].some((one) => one === "flipBytes" || one === "deleteReplicas" || one === "changeClass"))
    return true;
  const [left, right] = [partOf(kind), partOf(other)];
  return left !== right && left !== "any" && right !== "any";
}

function partOf(kind: FaultKind): "masters" | "nodes" | "gateways" | "any" {
  if (kind === "killNode" || kind === "pauseNode" || kind === "loseChunks") return "nodes";
  if (kind === "killGateway" || kind === "pauseGateway") return "gateways";
  return networkKinds.has(kind) || kind === "fullDisk" || kind === "wrongClock" ? "any" : "masters";
}

function planFault(kind: FaultKind, chance: SeededChance, world: FaultWorld): PlannedFault {
  const { masters, nodes, gateways, smallDisks } = world;
  const everyone = [...masters, ...nodes, ...gateways];
  const holdMs = chance.between(world.holdMsMin, world.holdMsMax);
  const planned = (targets: readonly string[], offsetMs = 0): PlannedFault => ({ kind, targets, holdMs, offsetMs });
  switch (kind) {
    case "killLeader":
    case "pauseLeader":
    case "isolateLeader":
      return planned(["leader"]);
    case "partition":
      // The partition leaves the leader without the other masters, but a gateway and two nodes can still reach it.
      return planned(["leader", chance.pick(gateways), ...chance.shuffle(nodes).slice(0, 2)]);
    case "killMaster":
    case "pauseMaster":
      return planned([chance.pick(masters)]);
    case "killNode":
    case "pauseNode":
    case "flipBytes":
    case "deleteReplicas":
      return planned([chance.pick(nodes)]);
    case "killGateway":
    case "pauseGateway":
      return planned([chance.pick(gateways)]);
    case "cutPair":
    case "cutOneWay":
      return planned(chance.shuffle(everyone).slice(0, 2));
    case "isolate":
      return planned([chance.pick(everyone)]);
    case "fullDisk":
      return planned([chance.pick(smallDisks)]);
    case "wrongClock": {
      const sign = chance.draw() < 0.5 ? -1 : 1;
      return planned([chance.pick(everyone)], sign * chance.pick([3_000, 30_000, 600_000, 86_400_000]));
    }
    case "loseChunks":
      return planned(chance.shuffle(nodes).slice(0, world.parityCount));
    case "powerOff": {
      // The first machine also has a master and a gateway.
      const targets = [
        ...chance.shuffle(nodes).slice(0, world.parityCount),
        chance.pick(masters),
        chance.pick(gateways),
      ];
      return { ...planned(targets), holdMs: powerOffMsMin + holdMs };
    }
    case "changeClass":
    case "restartEverything":
    case "rollingRestart":
      return planned([]);
  }
}
