import type { SeededRandom, SimWorld } from "@holdfast/runtime/sim";

/** Parameters of a simulated world, drawn from the seed. */
export interface WorldShape {
  readonly masterCount: number;
  /** Initial nodes. */
  readonly nodeCount: number;
  /** Nodes that can be added later. */
  readonly spareNodeCount: number;
  readonly gatewayCount: number;
  readonly clientCount: number;
  readonly chunkSizeBytes: number;
  /** Duration of the phase with faults, in ms. */
  readonly faultSpanMs: number;
  /** Maximum pause of a client between two steps. */
  readonly pauseMsMax: number;
  /** Maximum delay of a message. */
  readonly delayMsMax: number;
  /** Probability per message that its connection breaks. */
  readonly breakProbability: number;
  /** Bandwidth of a machine. */
  readonly lineBytesPerMs: number;
  readonly diskMsPerMiB: number;
  /** The size of each node's disk. By default, the disks never become full. */
  readonly nodeDiskBytes?: number;
  /** Whether each node has an additional disk at /more. Default false. */
  readonly hasSecondDisks?: boolean;
  /** Maximum relative error of the clocks' speed. */
  readonly clockDriftMax: number;
  /** Whether a node dies permanently at the end. */
  readonly losesNode: boolean;
  /** Whether three more people and the visitor of a link share files. Default false. */
  readonly hasSharing?: boolean;
  /** Whether one more person edits a folder, reads its past and rewinds it. Default false. */
  readonly hasRewinds?: boolean;
  /** Whether an administrator changes between replicas and parity, and keeps files in stripes. Default false. */
  readonly hasParity?: boolean;
  /** Whether the machines rest between the requests. Work keeps them awake for a twentieth of the real time. Default false. */
  readonly hasRests?: boolean;
  /** Whether a team uses all features on the same files, and the cluster is restored. See `MixedRun`. Default false. */
  readonly isMixed?: boolean;
  /** Time between two scrubs of replicas, and of tables. Default: a few seconds, so that damage is found during a run. */
  readonly scrubIntervalMs?: number;
  /** The secret that nodes need in order to join. By default, every node may join. */
  readonly joinSecret?: string;
}

const kibibyte = 1024;

interface WorldLength extends Pick<WorldShape, "clientCount"> {
  readonly faultSpanMs: readonly [min: number, max: number];
  readonly pauseMsMax: readonly [min: number, max: number];
}

/**
 * Chooses the length of a run. The cost of a seed depends on its number of steps and its duration. Most bugs need only
 * one fault at the right moment, so most runs are short. A few runs are long, to find bugs that need a compacted log or
 * drifting clocks.
 */
function drawLength(random: SeededRandom): WorldLength {
  const choice = random.fraction();
  if (choice < 0.65) return { clientCount: 2, faultSpanMs: [700, 2_200], pauseMsMax: [100, 700] };
  if (choice < 0.94) return { clientCount: 2, faultSpanMs: [2_000, 4_500], pauseMsMax: [150, 900] };
  return { clientCount: 3, faultSpanMs: [6_000, 12_000], pauseMsMax: [60, 300] };
}

/**
 * Chooses a random shape for a simulated world. Chunks are small, so that each run has hundreds of them. In one world
 * out of ten, a chunk spans several checksum blocks.
 */
export function drawShape(random: SeededRandom): WorldShape {
  const length = drawLength(random);
  return {
    masterCount: random.chance(0.04) ? 5 : 3,
    nodeCount: 4 + random.integer(2),
    spareNodeCount: 1,
    gatewayCount: random.chance(0.5) ? 2 : 1,
    clientCount: length.clientCount,
    chunkSizeBytes: random.chance(0.1) ? 72 * kibibyte : 8 * kibibyte,
    faultSpanMs: random.between(...length.faultSpanMs),
    pauseMsMax: random.between(...length.pauseMsMax),
    delayMsMax: random.chance(0.25) ? random.between(1, 40) : 0.5,
    breakProbability: random.chance(0.3) ? random.between(0.000_1, 0.003) : 0,
    lineBytesPerMs: random.chance(0.3) ? random.between(500, 5_000) : 100_000,
    diskMsPerMiB: random.chance(0.3) ? random.between(50, 1_000) : 2,
    clockDriftMax: random.chance(0.3) ? random.between(0.000_1, 0.03) : 0,
    losesNode: random.chance(0.12),
    hasSharing: random.chance(0.4),
    hasRewinds: random.chance(0.3),
    hasParity: random.chance(0.2),
  };
}

/** Seeds from this one on are mixed if they are multiples of `mixedSeedInterval`. Tests depend on the lower seeds. */
const firstMixedSeed = 1000;
const mixedSeedInterval = 100;
/** The other seeds have rests if they are multiples of this number. */
const restingSeedInterval = 3;

/** Returns the shape that `runSeed` gives to the world of a seed. */
export function shapeOf({ seed, random }: SimWorld): WorldShape {
  const shape = drawShape(random.fork("shape"));
  if (Number(seed) < firstMixedSeed || Number(seed) % mixedSeedInterval !== 0)
    return { ...shape, hasRests: Number(seed) % restingSeedInterval === 0 };
  // The team shares and rewinds its own files. A rewind needs a date that is the same on all masters.
  const people = { clientCount: 2, pauseMsMax: 900, hasSharing: false, hasRewinds: false, hasParity: true };
  const sizes = { masterCount: 3, chunkSizeBytes: 8 * kibibyte, faultSpanMs: 4000, scrubIntervalMs: 10_000 };
  // The search of the nodes after a restore takes a thousand calls, and starts again if one of them fails.
  const breakProbability = Math.min(shape.breakProbability, 0.000_2);
  return { ...shape, ...people, ...sizes, breakProbability, isMixed: true, clockDriftMax: 0, losesNode: false };
}
