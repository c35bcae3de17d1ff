import type { SeededRandom } from "@holdfast/runtime/sim";

/** Faults that target the current leader and the weak points of its lease. */
export const leaseKinds = ["pauseLeader", "suspendLeader", "unheardTransfer", "lateAnswers", "flappingVoter"] as const;

export type LeaseKind = (typeof leaseKinds)[number];

/** Faults that target a follower with a lease. */
export const followerLeaseKinds = [
  "cutOffHolder",
  "suspendHolder",
  "lateGrants",
  "transferPastHolder",
  "leaderStaysWithHolder",
  "grantorStepsDown",
] as const;

export type FollowerLeaseKind = (typeof followerLeaseKinds)[number];

/** All kinds of faults. Members are numbered from 1; times are virtual ms. */
export const faultKinds = [
  "crash",
  "powerCut",
  "powerCutAll",
  "restart",
  "pause",
  "block",
  "partition",
  "ring",
  "breakConnections",
  "slowLinks",
  "diskStall",
  "slowSync",
  "syncError",
  "diskFull",
  "clockJump",
  "bitRot",
  "misdirectedWrite",
  "wipe",
  "restoreBackup",
  "transfer",
  "removeAndAdd",
  "demoteAndPromote",
  ...leaseKinds,
  ...followerLeaseKinds,
] as const;

export type FaultKind = (typeof faultKinds)[number];

/** A fault. It is fully determined before the run begins, so omitting other faults does not change it. */
export interface Fault {
  /** Position in the complete plan. Identifies the fault in a shrunk run. */
  readonly number: number;
  readonly kind: FaultKind;
  readonly atMs: number;
  readonly member: number;
  readonly other: number;
  /** Duration, for some kinds. */
  readonly forMs: number;
  /** A random number in [0, 1) for further choices. */
  readonly luck: number;
}

/** All properties of a run that are determined by its seed. */
export interface VoprPlan {
  readonly seed: number;
  readonly size: number;
  readonly troubleMs: number;
  readonly clients: number;
  readonly keys: number;
  /** Average delay between two operations of a client, in ms. */
  readonly pauseMs: number;
  /** Average delay of a connection, and the probability that a message breaks it. */
  readonly delayMs: number;
  readonly breakProbability: number;
  /** Reads use leases, and the clocks are within their bound. */
  readonly hasLease: boolean;
  /** Clients send most reads to followers. Otherwise the leader's lease is the only one, and nothing hides its bugs. */
  readonly hasFollowerReads: boolean;
  /** Speed of each member's clock. */
  readonly clockRates: readonly number[];
  /** Number of applied entries kept in the log. Small numbers force snapshots. */
  readonly retainedEntries: number;
  readonly faults: readonly Fault[];
  /** Members that stay permanently broken at the end. */
  readonly broken: readonly { readonly member: number; readonly how: BrokenKind }[];
}

/** How a member can be permanently broken. */
export type BrokenKind = "dead" | "stalledDisk" | "deaf" | "mute" | "paused";

const brokenKinds: readonly BrokenKind[] = ["dead", "stalledDisk", "deaf", "mute", "paused"];

/**
 * The faults after which the group must readmit the member. In one run, they may affect only a minority of the members.
 */
export const damagingKinds: ReadonlySet<FaultKind> = new Set([
  "syncError",
  "bitRot",
  "misdirectedWrite",
  "wipe",
  "restoreBackup",
]);

const churningKinds: ReadonlySet<FaultKind> = new Set(["removeAndAdd", "demoteAndPromote"]);

/** Chooses a clock rate. With a lease, the rate is often at the extremes of the range that the lease allows. */
function drawRate(random: SeededRandom, hasLease: boolean): number {
  if (hasLease) return random.pick([0.9, 1, 1.1, random.between(0.9, 1.1)]);
  return random.chance(0.7) ? 1 + random.between(-0.0005, 0.0005) : random.between(0.5, 2);
}

/** Draws a plan. Each kind of fault has its own rate, and about half of them don't occur at all (swarm testing). */
export function drawPlan(random: SeededRandom, seed: number, kinds: readonly FaultKind[]): VoprPlan {
  const size = random.chance(0.3) ? 5 : 3;
  const troubleMs = random.between(4000, 12_000);
  const faults: Omit<Fault, "number">[] = [];
  // A run has either disk damage or membership changes but never both, because a group that has lost members may not
  // survive a lost folder.
  const excluded = random.chance(0.5) ? damagingKinds : churningKinds;
  for (const kind of kinds) {
    const meanMs = random.chance(0.5) || excluded.has(kind) ? 0 : random.between(400, 6000);
    if (meanMs === 0) continue;
    for (let atMs = random.fraction() * 2 * meanMs; atMs < troubleMs; atMs += random.fraction() * 2 * meanMs + 20) {
      const member = 1 + random.integer(size);
      const other = 1 + ((member + random.integer(size - 1)) % size);
      faults.push({ kind, atMs, member, other, forMs: random.between(20, 3000), luck: random.fraction() });
    }
  }
  faults.sort((left, right) => left.atMs - right.atMs);
  const brokenCount = random.integer((size - 1) / 2 + 1);
  const members = Array.from({ length: size }, (_, place) => place + 1);
  const broken = Array.from({ length: brokenCount }, () => {
    const [member] = members.splice(random.integer(members.length), 1);
    return { member: member ?? 1, how: random.pick(brokenKinds) };
  });
  const timing = {
    clients: 2 + random.integer(4),
    keys: 1 + random.integer(3),
    pauseMs: random.between(5, 60),
    delayMs: random.chance(0.5) ? 0.5 : random.between(0.5, 30),
    breakProbability: random.chance(0.6) ? 0 : random.between(0, 0.004),
  };
  const hasLease = random.chance(0.75);
  const clockRates = Array.from({ length: size }, () => drawRate(random, hasLease));
  return {
    seed,
    size,
    troubleMs,
    ...timing,
    hasLease,
    hasFollowerReads: hasLease && seed % 3 !== 0,
    clockRates,
    retainedEntries: random.pick([5, 30, 1000]),
    faults: faults.map((fault, number) => ({ number, ...fault })),
    broken,
  };
}
