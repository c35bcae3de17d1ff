import { productSwitches, type Config } from "../../core/config.ts";
import type { Random } from "../../core/types.ts";
import { seededRandom } from "../seeded-random.ts";

/** Probabilities per round. */
export interface Rates {
  readonly tick: number;
  readonly deliver: number;
  readonly persist: number;
  readonly apply: number;
  readonly propose: number;
  readonly read: number;
  readonly restart: number;
  readonly heal: number;
  readonly drop: number;
  readonly double: number;
  /** A delivered message arrives again much later. */
  readonly late: number;
  readonly cut: number;
  readonly isolate: number;
  readonly crash: number;
  readonly crashAll: number;
  /** A leader with uncommitted entries crashes or is cut off, as in figures 3.7 and 3.8. */
  readonly usurp: number;
  /** The connections to or from a member become slow. */
  readonly slow: number;
  /** A client reads from a leader that does not yet know that it has been replaced. */
  readonly staleRead: number;
  readonly pause: number;
  readonly stall: number;
  /** Pauses and stalls end. */
  readonly wake: number;
  readonly transfer: number;
  readonly compact: number;
  readonly unreachable: number;
  readonly change: number;
  /** Some entries in a member's log are damaged. */
  readonly rot: number;
}

/** The random parameters of a run (swarm testing): sizes, limits, clocks and probabilities. */
export interface World {
  readonly peers: number;
  readonly spares: number;
  readonly configure: (base: Config) => Config;
  readonly rates: Rates;
  /** The members' clocks run at nearly the same speed. Otherwise each one ticks at random. */
  readonly hasSteadyClocks: boolean;
  /** Speed of each member's clock. Only with steady clocks. */
  readonly clockRates: readonly number[];
  /** Maximum length of a proposal. */
  readonly textMax: number;
  /**
   * The maximum number of steps in a membership change, and the fraction of steps that remove a vote where possible.
   */
  readonly changeStepsMax: number;
  readonly removal: number;
  /** Disks may stall, and leaders then step down. */
  readonly hasStalls: boolean;
}

/** How much a steady clock may differ from real time. */
const clockDrift = 0.07;

/**
 * Combinations of faults that would rarely occur together by chance: leaders that do not know that they have been
 * replaced, and elections that fail repeatedly.
 */
const profiles: readonly Partial<Rates>[] = [
  {
    tick: 0.6,
    deliver: 0.5,
    persist: 1,
    apply: 0.9,
    propose: 0.4,
    read: 0.2,
    staleRead: 1,
    slow: 0.04,
    isolate: 0,
    cut: 0,
    heal: 0.02,
    usurp: 0.02,
    transfer: 0.01,
    pause: 0,
    late: 0.2,
    crash: 0,
    crashAll: 0,
    stall: 0,
    drop: 0,
  },
  {
    tick: 0.6,
    deliver: 0.4,
    persist: 0.6,
    propose: 0.3,
    drop: 0.3,
    isolate: 0.05,
    usurp: 0.2,
    heal: 0.05,
    crash: 0.02,
    restart: 0.2,
  },
];

/** Draws the parameters for a seed. */
export function drawWorld(seed: number, hasMembershipChanges: boolean): World {
  const random = seededRandom(seed * 31 + (hasMembershipChanges ? 7 : 0));
  const pick = <T>(items: readonly [T, ...T[]]): T => items[Math.floor(random() * items.length)] ?? items[0];
  const hasSteadyClocks = random() < 0.4;
  const hasStalls = random() < 0.5;
  return {
    peers: pick([2, 3, 3, 3, 4, 5, 5]),
    spares: hasMembershipChanges ? pick([1, 2, 2]) : 0,
    configure: drawConfig(random, { hasSteadyClocks, hasStalls }),
    rates: { ...drawRates(random, hasMembershipChanges), ...drawProfile(random) },
    hasSteadyClocks,
    clockRates: Array.from({ length: 8 }, () => 1 + (random() * 2 - 1) * clockDrift),
    textMax: pick([1, 10, 30]),
    hasStalls,
    changeStepsMax: pick([1, 2, 2, 3]),
    removal: pick([0.3, 0.5, 1]),
  };
}

function drawConfig(
  random: Random,
  has: { readonly hasSteadyClocks: boolean; readonly hasStalls: boolean },
): (base: Config) => Config {
  const pick = (items: readonly number[]): number => items[Math.floor(random() * items.length)] ?? 0;
  const appendBytesMax = pick([1, 40, 40, 200]);
  const limits = {
    appendBytesMax,
    inflightAppendsMax: pick([1, 2, 3, 8]),
    inflightBytesMax: Math.max(appendBytesMax, pick([60, 200, 2000])),
    uncommittedBytesMax: pick([30, 60, 400, 4000]),
    applyBytesMax: pick([1, 60, 60, 2000]),
    windowBytesMax: pick([1, 60, 500]),
    persistStallTicks: has.hasStalls ? pick([8, 14]) : 0,
    resolveTicks: 8,
  };
  const times = has.hasSteadyClocks
    ? { electionTicks: 12, heartbeatTicks: 2 }
    : { electionTicks: 6, heartbeatTicks: 1 };
  const switches = { ...productSwitches, preVote: random() < 0.75 };
  return (base) => ({ ...base, ...times, ...limits, switches });
}

/** Some runs use a profile, with varying strength. */
function drawProfile(random: Random): Partial<Rates> {
  const profile = random() < 0.4 ? profiles[Math.floor(random() * profiles.length)] : undefined;
  const entries = Object.entries(profile ?? {}).map(([name, rate]) => [name, Math.min(1, rate * (0.5 + random()))]);
  return Object.fromEntries(entries) as Partial<Rates>;
}

function drawRates(random: Random, hasMembershipChanges: boolean): Rates {
  const rate = (most: number): number => random() ** 2 * most;
  // About half of the faults and requests don't occur at all in a run.
  const sometimes = (most: number): number => (random() < 0.5 ? 0 : rate(most));
  return {
    tick: 0.1 + rate(0.6),
    deliver: 0.3 + rate(0.7),
    persist: 0.3 + rate(0.7),
    apply: 0.2 + rate(0.8),
    propose: 0.05 + rate(0.6),
    read: rate(0.4),
    restart: 0.05 + rate(0.4),
    heal: 0.01 + rate(0.1),
    drop: sometimes(0.15),
    double: sometimes(0.1),
    late: sometimes(0.5),
    cut: sometimes(0.1),
    isolate: sometimes(0.06),
    crash: sometimes(0.06),
    crashAll: sometimes(0.01),
    usurp: sometimes(0.4),
    slow: sometimes(0.3),
    staleRead: rate(1),
    pause: sometimes(0.04),
    stall: sometimes(0.04),
    wake: 0.02 + rate(0.2),
    transfer: sometimes(0.05),
    compact: sometimes(0.3),
    unreachable: sometimes(0.05),
    change: hasMembershipChanges ? 0.01 + rate(0.3) : 0,
    rot: sometimes(0.08),
  };
}
