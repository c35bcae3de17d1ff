import { secondMs, sumOf } from "@holdfast/base";
import type { ActiveCopy, CopyPurpose, PlannedCopy } from "./copy-command.ts";

/** The reported copy rate is averaged over this time. Nodes measure their traffic over the same window. */
const rateWindowMs = 10_000;
/** Estimates are averaged over this much copying time, so that a single chunk does not make them jump. */
const estimateWindowMs = 30_000;
/**
 * How long rate measurements are kept. Older measurements are dropped, because they do not predict the speed of future
 * copies.
 */
const periodsKeptMs = 60_000;
/**
 * After a node has failed to fetch a chunk, it is not asked to fetch that chunk again until this many timeout periods
 * have passed.
 */
const avoidFactor = 4;

/** The purposes of copies that create a missing replica. */
export const repairPurposes: readonly CopyPurpose[] = ["repair", "replication"];

/** A copy command that was sent. */
export interface SentCopy extends Pick<PlannedCopy, "chunkId" | "targetId" | "purpose" | "leavingId"> {
  /** The preferred source. */
  readonly sourceId: number;
  readonly lengthBytes: number;
}

interface Sent extends Omit<SentCopy, "sourceId"> {
  readonly firstSentMs: number;
  sourceId: number;
  lastSentMs: number;
  /** The highest number of fetched bytes that the target node has reported. */
  fetchedBytes: number;
}

/** The time between two reviews, and the amount copied during that time for each purpose. */
interface Period {
  readonly fromMs: number;
  readonly toMs: number;
  readonly bytesByPurpose: ReadonlyMap<CopyPurpose, number>;
}

type FetchedBytesOf = (copy: Pick<SentCopy, "chunkId" | "targetId">) => number;

/** A copy rate. It includes unfinished copies, because a large chunk can take minutes on a slow network. */
export interface CopyRate {
  /** The mean rate during the last ten seconds. */
  readonly bytesPerSecond: number;
  /** The mean rate during the last thirty seconds of actual copying. The remaining time is estimated from this rate. */
  readonly expectedBytesPerSecond: number;
}

/** The failed attempts to copy one chunk. */
interface Failures {
  readonly latest: SentCopy;
  readonly firstMs: number;
  readonly isRepeated: boolean;
  /** The failures are forgotten at this time, unless another attempt has failed by then. */
  readonly untilMs: number;
}

/** How a copy command ended. */
export type CopyEnd = "confirmed" | "obsolete" | "failed";

/**
 * The leader's record of the copy commands that it has sent. Losing this record is harmless, because the log shows
 * which replicas have been placed but not yet confirmed. A new leader requests those replicas again, and a node that is
 * already fetching one ignores the repeated request.
 */
export class CopyMemory {
  readonly #active = new Map<string, Sent>();
  readonly #avoidedUntilMs = new Map<string, number>();
  readonly #failures = new Map<number | "balance", Failures>();
  readonly #fetchedBytesOf: FetchedBytesOf;
  #periods: Period[] = [];
  #sinceMs = new Map<number | string, number>();
  #doneMoves = 0;
  #repairedBytes = 0;

  /** `fetchedBytesOf` returns the progress that a copy's target has reported, or 0 if there is no report. */
  constructor(fetchedBytesOf: FetchedBytesOf) {
    this.#fetchedBytesOf = fetchedBytesOf;
  }

  /** Returns the commands in progress. */
  active(nowMs: number): readonly (ActiveCopy & Readonly<Sent>)[] {
    return [...this.#active.values()].map((sent) => ({ ...sent, sentAgoMs: nowMs - sent.lastSentMs }));
  }

  /**
   * True if there is no command in progress, no recent failure and no rate measurement, so that nothing here changes as
   * time passes.
   */
  get isEmpty(): boolean {
    return this.#active.size + this.#avoidedUntilMs.size + this.#failures.size + this.#periods.length === 0;
  }

  /** Returns the latest attempt for each chunk whose copy has failed again after a retry. */
  failing(): readonly SentCopy[] {
    return [...this.#failures.values()].filter(({ isRepeated }) => isRepeated).map(({ latest }) => latest);
  }

  /** The number of balancing moves that have succeeded under this leader. */
  get doneMoves(): number {
    return this.#doneMoves;
  }

  /**
   * Returns the number of bytes that repair has fetched since the last call, minus the bytes of copies that have failed
   * since then.
   */
  takeRepairedBytes(): number {
    const bytes = this.#repairedBytes;
    this.#repairedBytes = 0;
    return bytes;
  }

  /** Records that a command was sent or sent again. */
  noteSent(replica: SentCopy, nowMs: number): void {
    const key = keyOf(replica.chunkId, replica.targetId);
    const sent = this.#active.get(key);
    // The target may already be fetching the chunk for an earlier leader.
    const fetchedBytes = Math.min(replica.lengthBytes, this.#fetchedBytesOf(replica));
    if (sent === undefined) this.#active.set(key, { ...replica, firstSentMs: nowMs, lastSentMs: nowMs, fetchedBytes });
    else Object.assign(sent, { sourceId: replica.sourceId, lastSentMs: nowMs });
  }

  /**
   * Updates the progress of all commands and forgets those that have ended. `judge` says how a command ended, or
   * returns undefined while it continues. Returns the commands that failed or timed out.
   */
  review(
    judge: (copy: SentCopy) => CopyEnd | undefined,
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
      if (end === "confirmed") this.#failures.delete(failureKeyOf(sent));
      if (end !== "failed") continue;
      this.#noteFailure(sent, nowMs, giveUpAfterMs);
      this.#avoidedUntilMs.set(key, nowMs + giveUpAfterMs * avoidFactor);
      givenUp.push(sent);
    }
    for (const [key, untilMs] of this.#avoidedUntilMs) if (untilMs <= nowMs) this.#avoidedUntilMs.delete(key);
    for (const [key, { latest, untilMs }] of this.#failures)
      if (untilMs <= nowMs || (judge(latest) ?? "failed") !== "failed") this.#failures.delete(key);
    const fromMs = Math.max(beganMs, this.#periods.at(-1)?.toMs ?? beganMs);
    this.#periods = this.#periods.filter(({ toMs }) => toMs > nowMs - periodsKeptMs);
    if (bytesByPurpose.size > 0) this.#periods.push({ fromMs, toMs: nowMs, bytesByPurpose });
    return givenUp;
  }

  /** Whether the node has recently failed to fetch the chunk, and should not be asked again yet. */
  isAvoided(chunkId: number, nodeId: number): boolean {
    return this.#avoidedUntilMs.size > 0 && this.#avoidedUntilMs.has(keyOf(chunkId, nodeId));
  }

  /**
   * Tracks how long chunks or copy sets have been waiting. For each chunk id or key, returns the time at which this
   * method first saw it. One that is missing from a call is forgotten, so its waiting time starts again if it reappears.
   */
  trackSeen(keys: Iterable<number | string>, nowMs: number): ReadonlyMap<number | string, number> {
    const next = new Map<number | string, number>();
    for (const key of keys) next.set(key, this.#sinceMs.get(key) ?? nowMs);
    this.#sinceMs = next;
    return next;
  }

  /** Returns the copy rate for these purposes. The cost is proportional to the number of reviews in the last minute. */
  rate(nowMs: number, purposes: readonly CopyPurpose[]): CopyRate {
    let recentBytes = 0;
    const busy = { bytes: 0, durationMs: 0 };
    for (const { fromMs, toMs, bytesByPurpose } of this.#periods.toReversed()) {
      if (!purposes.some((purpose) => bytesByPurpose.has(purpose))) continue;
      const bytes = sumOf(purposes, (purpose) => bytesByPurpose.get(purpose) ?? 0);
      const recentMs = toMs - Math.max(fromMs, nowMs - rateWindowMs);
      if (recentMs >= 0) recentBytes += toMs === fromMs ? bytes : (bytes * recentMs) / (toMs - fromMs);
      if (busy.durationMs >= estimateWindowMs) break;
      busy.bytes += bytes;
      busy.durationMs += toMs - fromMs;
    }
    return {
      bytesPerSecond: Math.ceil((recentBytes * secondMs) / rateWindowMs),
      expectedBytesPerSecond: Math.ceil((busy.bytes * secondMs) / Math.max(secondMs, busy.durationMs)),
    };
  }

  #noteFailure(latest: SentCopy, nowMs: number, giveUpAfterMs: number): void {
    const key = failureKeyOf(latest);
    const firstMs = this.#failures.get(key)?.firstMs ?? nowMs;
    // The record must last until the same node has been asked again, and has had time to fail.
    const untilMs = nowMs + giveUpAfterMs * (avoidFactor + 2);
    this.#failures.set(key, { latest, firstMs, untilMs, isRepeated: nowMs - firstMs >= giveUpAfterMs });
  }

  /**
   * Records a copy's progress, and returns the number of bytes fetched since the last review. A failed copy does not
   * count towards the repaired bytes.
   */
  #advance(sent: Sent, end: CopyEnd | undefined): number {
    const fetchedBytes = end === "confirmed" ? sent.lengthBytes : this.#fetchedBytesOf(sent);
    // The progress that a node reports can go down, because the node starts again when it switches to another source,
    // and stops reporting once it has fetched the last byte.
    const newBytes = Math.max(0, Math.min(sent.lengthBytes, fetchedBytes) - sent.fetchedBytes);
    sent.fetchedBytes += newBytes;
    const lostBytes = end === "obsolete" || end === "failed" ? sent.fetchedBytes : 0;
    if (repairPurposes.includes(sent.purpose)) this.#repairedBytes += newBytes - lostBytes;
    return newBytes;
  }
}

/** Estimates how long copying `leftBytes` will take. As in the status message, 0 means that the time is unknown. */
export function remainingMsAt({ expectedBytesPerSecond }: CopyRate, leftBytes: number): number {
  return expectedBytesPerSecond === 0 ? 0 : Math.round((leftBytes * secondMs) / expectedBytesPerSecond);
}

/** Balancing tries another chunk after a failure, so all of its failures count together. */
function failureKeyOf({ chunkId, purpose }: SentCopy): number | "balance" {
  return purpose === "balance" ? purpose : chunkId;
}

function keyOf(chunkId: number, nodeId: number): string {
  return `${chunkId}/${nodeId}`;
}
