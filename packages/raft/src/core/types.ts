import type { Brand } from "@holdfast/base";

/** The id of a member: a positive integer that never changes. The value 0 means no member. */
export type PeerId = Brand<number, "PeerId">;
/** Raft dissertation §3.3: a period with at most one leader. Starts at 0. */
export type Term = Brand<number, "Term">;
/** The position of an entry in the log. The first entry has index 1. */
export type LogIndex = Brand<number, "LogIndex">;

/** Stands for "no vote" and "no leader". */
export const nobody = 0 as PeerId;

/** Returns a uniformly distributed random number in [0, 1). */
export type Random = () => number;
