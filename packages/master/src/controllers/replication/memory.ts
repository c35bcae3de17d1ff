import type { ActiveCopy, CopyPurpose } from "./copy-command.ts";

/** Over which the rate of copying is told. Nodes measure their traffic over the same time. */
const rateWindowMs = 10_000;
/** Estimates use so much of the time in which copies ran, so that single chunks don't make them jump. */
const estimateWindowMs = 30_000;
/** What was copied longer ago says nothing about the next copies. */
const periodsKeptMs = 60_000;
/** A node that failed to fetch a chunk is not asked for it again for so many times the time it had. */
const avoidFactor = 4;

/** Copies that make a missing replica. */
export const repairPurposes: readonly CopyPurpose[] = ["repair", "replication"];

/** A command that goes out. */
export interface SentCopy {
  readonly chunkId: number;
  readonly targetId: number;
  /** The first source named. */
  readonly sourceId: number;
  readonly lengthBytes: number;
  readonly purpose: CopyPurpose;
  /** Of a move for balance: the node that gives its replica up; else 0. */
  readonly leavesId: number;
}

interface Sent extends Omit<SentCopy, "sourceId"> {
  readonly firstSentMs: number;
  sourceId: number;
  lastSentMs: number;
  /** The most that the target has reported to have of the chunk. */
  fetchedBytes: number;
}

/** The time between two reviews, and what was copied in it for each purpose that had copies. */
interface Period {
  readonly fromMs: number;
  readonly toMs: number;
  readonly bytesByPurpose: ReadonlyMap<CopyPurpose, number>;
}

type FetchedBytesOf = (copy: Pick<SentCopy, "chunkId" | "targetId">) => number;

/** A rate of copying. It includes copies that are under way, because a large chunk on a slow line takes minutes. */
export interface CopyRate {
  /** The mean of the last ten seconds. */
  readonly bytesPerSecond: number;
  /** The mean of the last thirty seconds in which copies ran. For estimates. */
  readonly expectedBytesPerSecond: number;
}

/** Why a command is out no longer. */
export type CopyEnd = "confirmed" | "obsolete" | "failed";

/**
 * What the leader remembers of its commands: convenience, not truth. What counts is in the log (placed and not confirmed);
 * a new leader starts with nothing and requests the same replicas again, which nodes that are at it already ignore.
 */
export class CopyMemory {
  readonly #active = new Map<string, Sent>();
  readonly #avoidedUntilMs = new Map<string, number>();
  readonly #fetchedBytesOf: FetchedBytesOf;
  #periods: Period[] = [];
  #sinceMs = new Map<number, number>();
  #doneMoves = 0;
  #repairedBytes = 0;

  /** `fetchedBytesOf`: how much of a chunk its target reports to have fetched so far; 0 if it does not say. */
  constructor(fetchedBytesOf: FetchedBytesOf) {
    this.#fetchedBytesOf = fetchedBytesOf;
  }

  /** Commands that are out. */
  active(nowMs: number): readonly (ActiveCopy & Pick<Sent, "lengthBytes" | "fetchedBytes" | "purpose" | "leavesId">)[] {
    return [...this.#active.values()].map((sent) => ({ ...sent, sentAgoMs: nowMs - sent.lastSentMs }));
  }

  /** Whether it holds nothing that time would change: no command, no node to avoid, no rate. */
  get isEmpty(): boolean {
    return this.#active.size === 0 && this.#avoidedUntilMs.size === 0 && this.#periods.length === 0;
  }

  /** Moves for balance that ended well since this leader began. */
  get doneMoves(): number {
    return this.#doneMoves;
  }

  /** Bytes of missing replicas that were fetched since the last call, less those of copies that then failed. */
  takeRepairedBytes(): number {
    const bytes = this.#repairedBytes;
    this.#repairedBytes = 0;
    return bytes;
  }

  /** A command went out, the first time or again. */
  noteSent(replica: SentCopy, nowMs: number): void {
    const key = keyOf(replica.chunkId, replica.targetId);
    const sent = this.#active.get(key);
    // The target may be at it already, for an earlier leader.
    const fetchedBytes = Math.min(replica.lengthBytes, this.#fetchedBytesOf(replica));
    if (sent === undefined) this.#active.set(key, { ...replica, firstSentMs: nowMs, lastSentMs: nowMs, fetchedBytes });
    else Object.assign(sent, { sourceId: replica.sourceId, lastSentMs: nowMs });
  }

  /** Looks at every command that is out: `judge` says how it ended, undefined while it goes on. Gives those that took too long. */
  review(
    judge: (replica: { readonly chunkId: number; readonly targetId: number }) => CopyEnd | undefined,
    { nowMs, giveUpAfterMs }: { readonly nowMs: number; readonly giveUpAfterMs: number },
  ): readonly SentCopy[] {
    const givenUp: SentCopy[] = [];
    const bytesByPurpose = new Map<CopyPurpose, number>();
    let beganMs = nowMs;
    for (const [key, sent] of this.#active) {
      const end = judge(sent) ?? (nowMs - sent.firstSentMs >= giveUpAfterMs ? "failed" : undefined);
      bytesByPurpose.set(sent.purpose, (bytesByPurpose.get(sent.purpose) ?? 0) + this.#advance(sent, end));
      beganMs = Math.min(beganMs, sent.firstSentMs);
      if (end === undefined) continue;
      this.#active.delete(key);
      if (end === "confirmed" && sent.purpose === "balance") this.#doneMoves += 1;
      if (end !== "failed") continue;
      this.#avoidedUntilMs.set(key, nowMs + giveUpAfterMs * avoidFactor);
      givenUp.push(sent);
    }
    for (const [key, untilMs] of this.#avoidedUntilMs) if (untilMs <= nowMs) this.#avoidedUntilMs.delete(key);
    const fromMs = Math.max(beganMs, this.#periods.at(-1)?.toMs ?? beganMs);
    this.#periods = this.#periods.filter(({ toMs }) => toMs > nowMs - periodsKeptMs);
    if (bytesByPurpose.size > 0) this.#periods.push({ fromMs, toMs: nowMs, bytesByPurpose });
    return givenUp;
  }

  isAvoided(chunkId: number, nodeId: number): boolean {
    return this.#avoidedUntilMs.size > 0 && this.#avoidedUntilMs.has(keyOf(chunkId, nodeId));
  }

  /** Since when each of these chunks is seen without a break; the others are forgotten. */
  sinceMs(chunkIds: Iterable<number>, nowMs: number): ReadonlyMap<number, number> {
    const next = new Map<number, number>();
    for (const chunkId of chunkIds) next.set(chunkId, this.#sinceMs.get(chunkId) ?? nowMs);
    this.#sinceMs = next;
    return next;
  }

  /** How fast replicas are copied for these purposes. Cost: proportional to the reviews of the last minute. */
  rate(nowMs: number, purposes: readonly CopyPurpose[]): CopyRate {
    let recentBytes = 0;
    const busy = { bytes: 0, durationMs: 0 };
    for (const { fromMs, toMs, bytesByPurpose } of this.#periods.toReversed()) {
      if (!purposes.some((purpose) => bytesByPurpose.has(purpose))) continue;
      const bytes = purposes.reduce((sum, purpose) => sum + (bytesByPurpose.get(purpose) ?? 0), 0);
      const recentMs = toMs - Math.max(fromMs, nowMs - rateWindowMs);
      if (recentMs >= 0) recentBytes += toMs === fromMs ? bytes : (bytes * recentMs) / (toMs - fromMs);
      if (busy.durationMs >= estimateWindowMs) break;
      busy.bytes += bytes;
      busy.durationMs += toMs - fromMs;
    }
    return {
      bytesPerSecond: Math.ceil((recentBytes * 1000) / rateWindowMs),
      expectedBytesPerSecond: Math.ceil((busy.bytes * 1000) / Math.max(1000, busy.durationMs)),
    };
  }

  /** Returns the bytes that are new since the last review. Of a copy that ends badly, nothing stays repaired. */
  #advance(sent: Sent, end: CopyEnd | undefined): number {
    const fetchedBytes = end === "confirmed" ? sent.lengthBytes : this.#fetchedBytesOf(sent);
    // A node begins anew with another source, and reports nothing between its last byte and the confirmation.
    const newBytes = Math.max(0, Math.min(sent.lengthBytes, fetchedBytes) - sent.fetchedBytes);
    sent.fetchedBytes += newBytes;
    const lostBytes = end === "obsolete" || end === "failed" ? sent.fetchedBytes : 0;
    if (repairPurposes.includes(sent.purpose)) this.#repairedBytes += newBytes - lostBytes;
    return newBytes;
  }
}

/** The time that copying so many bytes will take; 0 = unknown. */
export function remainingMsAt({ expectedBytesPerSecond }: CopyRate, leftBytes: number): number {
  return expectedBytesPerSecond === 0 ? 0 : Math.round((leftBytes * 1000) / expectedBytesPerSecond);
}

function keyOf(chunkId: number, nodeId: number): string {
  return `${chunkId}/${nodeId}`;
}
