import { HoldfastError } from "@holdfast/base";

/** A numeric setting. Flags, validation and help are generated from it. */
export interface Setting {
  readonly defaultValue: number;
  readonly minimum: number;
  readonly maximum: number;
  readonly help: string;
}

/** All settings of a node. Times are in ms unless the name says ticks; sizes are in bytes. */
export const raftSettings = {
  tickMs: { defaultValue: 25, minimum: 1, maximum: 10_000, help: "The unit in which the core counts time." },
  heartbeatTicks: {
    defaultValue: 4,
    minimum: 1,
    maximum: 100,
    help: "The number of ticks between a leader's heartbeats.",
  },
  electionTicksMin: {
    defaultValue: 12,
    minimum: 2,
    maximum: 1000,
    help: "The shortest election timeout, in ticks. The longest is twice this value.",
  },
  timeoutExtensionMsMax: {
    defaultValue: 1800,
    minimum: 0,
    maximum: 60_000,
    help: "The maximum time added to timeouts while members often respond late.",
  },
  messageBytesMax: {
    defaultValue: 1 << 20,
    minimum: 1024,
    maximum: 16 << 20,
    help: "The maximum size of the entries in one append message. A larger entry is sent alone.",
  },
  // With a limit of 1, proposals that arrive during an append are sent together in the next append, so followers sync
  // and respond less often. With 16 clients, this reduced a follower's CPU time per entry by a seventh, without
  // reducing throughput.
  inflightMessagesMax: {
    defaultValue: 1,
    minimum: 1,
    maximum: 65_536,
    help: "The maximum number of unacknowledged append messages for each peer.",
  },
  inflightBytesMax: {
    defaultValue: 16 << 20,
    minimum: 1024,
    maximum: 1 << 30,
    help: "The maximum size of the unacknowledged entries for each peer.",
  },
  uncommittedBytesMax: {
    defaultValue: 64 << 20,
    minimum: 1024,
    maximum: 1 << 30,
    help: "Proposals are refused as overloaded while the uncommitted entries exceed this size.",
  },
  entryBytesMax: {
    defaultValue: 8 << 20,
    minimum: 1,
    maximum: 32 << 20,
    help: "The maximum size of a proposal. Exceeding it is a bug in the caller.",
  },
  recentBytesMax: {
    defaultValue: 16 << 20,
    minimum: 1024,
    maximum: 1 << 30,
    help: "How much of the log is cached in memory for followers. Older entries are read from disk.",
  },
  applyBatchEntriesMax: {
    defaultValue: 1024,
    minimum: 1,
    maximum: 1 << 20,
    help: "The maximum number of entries passed to the state machine in one call.",
  },
  applyBatchBytesMax: {
    defaultValue: 4 << 20,
    minimum: 1,
    maximum: 1 << 30,
    help: "The maximum size of the entries passed to the state machine in one call.",
  },
  followerApplyDelayMsMax: {
    defaultValue: 120,
    minimum: 0,
    maximum: 10_000,
    help: "The longest time for which a follower collects committed entries before applying them.",
  },
  segmentBytesMax: {
    defaultValue: 64 << 20,
    minimum: 4096,
    maximum: 1 << 30,
    help: "The log starts a new file when the current file reaches this size.",
  },
  retainedEntriesMin: {
    defaultValue: 20_000,
    minimum: 1,
    maximum: 1e9,
    help: "How many applied entries are kept in the log, even when every member has them.",
  },
  laggingEntriesMax: {
    defaultValue: 200_000,
    minimum: 1,
    maximum: 1e9,
    help: "How many applied entries are kept for a lagging member. A member that lags more gets a snapshot.",
  },
  retainedBytesMax: {
    defaultValue: 256 << 20,
    minimum: 4096,
    maximum: 2 ** 40,
    help: "If entries are large, the log keeps only about this many bytes for a lagging member, and half as many otherwise.",
  },
  snapshotStallMs: {
    defaultValue: 10_000,
    minimum: 10,
    maximum: 600_000,
    help: "A snapshot stream that makes no progress for this long is closed. The next stream resumes the transfer.",
  },
  snapshotRetryMs: {
    defaultValue: 500,
    minimum: 10,
    maximum: 600_000,
    help: "The delay before an interrupted snapshot transfer is retried.",
  },
  snapshotKeptMs: {
    defaultValue: 120_000,
    minimum: 10,
    maximum: 3_600_000,
    help: "How long an unused or partly received snapshot is kept.",
  },
  compactionCheckMs: {
    defaultValue: 10_000,
    minimum: 10,
    maximum: 3_600_000,
    help: "How often the node checks whether the log can be compacted.",
  },
  diskSlowMs: {
    defaultValue: 2000,
    minimum: 10,
    maximum: 600_000,
    help: "A leader steps down if an fsync takes longer than this.",
  },
  loopStallMs: {
    defaultValue: 500,
    minimum: 10,
    maximum: 600_000,
    help: "A tick that is delayed by more than this is reported as a stall of the process.",
  },
  peerQueueMessagesMax: {
    defaultValue: 4096,
    minimum: 16,
    maximum: 1 << 20,
    help: "The maximum number of queued messages for each peer. Beyond it, the oldest are dropped.",
  },
  peerQueueBytesMax: {
    defaultValue: 64 << 20,
    minimum: 1024,
    maximum: 1 << 30,
    help: "The maximum size of the queued messages for each peer. Beyond it, the oldest are dropped.",
  },
  reconnectMsMin: {
    defaultValue: 50,
    minimum: 1,
    maximum: 60_000,
    help: "The initial delay before reconnecting to a peer. It doubles after each failure.",
  },
  reconnectMsMax: {
    defaultValue: 1000,
    minimum: 1,
    maximum: 600_000,
    help: "The longest delay before reconnecting to a peer.",
  },
  readTimeoutMs: {
    defaultValue: 2000,
    minimum: 10,
    maximum: 600_000,
    help: "A linearizable read fails with `deadline` if no quorum confirms it within this time.",
  },
} as const satisfies Record<string, Setting>;

export type RaftSettings = { readonly [Name in keyof typeof raftSettings]: number };

/** Combines the defaults with overrides. Errors: `precondition`, naming all values out of range. */
export function resolveSettings(given: Partial<RaftSettings> = {}): RaftSettings {
  const problems: string[] = [];
  const resolved = Object.entries(raftSettings).map(([name, setting]: [string, Setting]) => {
    const value = given[name as keyof RaftSettings] ?? setting.defaultValue;
    if (!(value >= setting.minimum && value <= setting.maximum))
      problems.push(`${name} = ${value} (allowed: ${setting.minimum} to ${setting.maximum})`);
    return [name, value] as const;
  });
  if (problems.length > 0)
    throw new HoldfastError(
      "precondition",
      `Raft settings are out of range: ${problems.join("; ")}. Correct the configuration`,
    );
  return Object.fromEntries(resolved) as RaftSettings;
}
