import { AsyncQueue, bucketCount } from "@holdfast/base";
import type { HeartbeatRequest, ProbeResults } from "@holdfast/proto/master/v1/nodes";
import { alignedInterval, restHeartbeatMs, untilRestTickMs } from "@holdfast/runtime";
import type { AgreedRest, Clock, Timer, Timers } from "@holdfast/runtime";
import type { Drills } from "../drills/drills.ts";
import type { HighestTerm } from "../identity/highest-term.ts";
import type { NodeIdentity } from "../identity/node-identity.ts";
import type { LatencyMeter } from "../measure/latency-meter.ts";
import type { Replicator } from "../replicate/replicator.ts";
import type { Scrubber } from "../scrub/scrubber.ts";
import type { ChunkStore, HeldChunk } from "../store/chunk-store.ts";
import type { DeltaLog } from "./delta-log.ts";
import { reportToWire, type ReportInfo, type ReportSender } from "./report.ts";

/** Digests are included in a stream's first report and in every tenth report. */
const digestEveryReports = 10;
/** Longer listings continue in the next report, so that they stall neither this machine nor the leader. */
const listedPerReportMax = 2000;
/** The stream is closed when this many reports are waiting for the master to read them. */
const waitingReportsMax = 5;
/**
 * A report counts as received once this many later reports have been sent on the same stream. If the report had been
 * lost, the stream would have broken by then. The bucket digests would also reveal any missing change.
 */
const confirmAfterReports = 15;

export interface ReportIntervals {
  readonly reportIntervalMs: number;
  /** How long a change is held back, so that other changes can share its report. */
  readonly changeDelayMs: number;
  /** How long a master may take to answer a new stream. */
  readonly welcomeTimeoutMs: number;
}

export interface ReportStreamOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly rest: AgreedRest;
  readonly store: ChunkStore;
  readonly identity: NodeIdentity;
  readonly term: HighestTerm;
  readonly deltas: DeltaLog;
  readonly drills: Pick<Drills, "runningIds">;
  readonly meter: Pick<LatencyMeter, "summary">;
  readonly replicator: Pick<Replicator, "fetches" | "wrongSha256">;
  readonly scrubber: Pick<Scrubber, "progress">;
  readonly sender: ReportSender;
  readonly intervals: ReportIntervals;
  /** Returns the next report's sequence number, which increases across all streams of this process. */
  readonly nextSequence: () => number;
  /** The stream aborts this controller to close itself when the master is too slow to respond or to read reports. */
  readonly cancel: AbortController;
}

/** Sends the reports of one heartbeat stream: when the stream starts, at every interval, and soon after a change. */
export class ReportStream {
  readonly requests = new AsyncQueue<HeartbeatRequest>();
  readonly #options: ReportStreamOptions;
  readonly #bucketsToList = new Set<number>();
  readonly #finishedCheckIds: string[] = [];
  #probeResults: ProbeResults | undefined;
  /** The remaining replicas of the first bucket in `#bucketsToList`, once its listing has begun. */
  #listing: Iterator<HeldChunk> | undefined;
  /** Whether the last report had no room for some listings or changes. */
  #hasBacklog = false;
  #reportCount = 0;
  #intervalTimer: Timer | undefined;
  #changeTimer: Timer | undefined;
  #welcomeTimeout: Timer | undefined;
  #isWelcome = false;

  constructor(options: ReportStreamOptions) {
    this.#options = options;
  }

  get isWelcome(): boolean {
    return this.#isWelcome;
  }

  start(): void {
    const { timers, intervals, deltas, cancel } = this.#options;
    deltas.startStream();
    this.#report();
    this.#intervalTimer = alignedInterval(
      this.#options,
      intervals.reportIntervalMs,
      () => this.#report(),
      restHeartbeatMs,
    );
    this.#welcomeTimeout = timers.after(intervals.welcomeTimeoutMs, () => cancel.abort());
  }

  stop(): void {
    this.#isWelcome = false;
    this.#intervalTimer?.cancel();
    this.#changeTimer?.cancel();
    this.#welcomeTimeout?.cancel();
    this.requests.end();
    this.#options.rest.setAgreed(false);
  }

  /**
   * Records that the master accepted this node. The first welcome may have changed the node's identity, so it triggers
   * an early report.
   */
  noteWelcome(): void {
    this.#welcomeTimeout?.cancel();
    if (!this.#isWelcome) this.reportSoon();
    this.#isWelcome = true;
  }

  /** Schedules reports that list every replica in these buckets. */
  list(buckets: readonly number[]): void {
    for (const bucket of buckets) if (bucket < bucketCount) this.#bucketsToList.add(bucket);
    this.reportSoon();
  }

  /** Tells the leader that a file check has finished, as soon as everything that it found has been reported. */
  noteChecked(checkId: string): void {
    this.#finishedCheckIds.push(checkId);
    this.reportSoon();
  }

  /** Includes the results of a `ProbeAddresses` command in the next report. */
  noteProbed(results: ProbeResults): void {
    this.#probeResults = results;
  }

  /** Sends a report after `changeDelayMs`, so that several changes share it. */
  reportSoon(): void {
    if (this.requests.isClosed) return;
    this.#changeTimer ??= this.#options.timers.after(this.#options.intervals.changeDelayMs, () => {
      this.#changeTimer = undefined;
      // A backlog must not fill the queue faster than the leader reads it.
      if (this.#hasBacklog && this.requests.length > 0) this.reportSoon();
      else this.#report();
    });
  }

  #continueListing(): ReportInfo["listed"] {
    const { store } = this.#options;
    const listed = [];
    let count = 0;
    for (const bucket of this.#bucketsToList) {
      this.#listing ??= store.listBucket(bucket);
      const chunks: HeldChunk[] = [];
      for (let next = this.#listing.next(); next.done !== true; next = this.#listing.next()) {
        // An earlier report may have announced the replica's removal, which the listing must not contradict.
        if (store.has(next.value)) chunks.push(next.value);
        if (++count === listedPerReportMax) return [...listed, { bucket, chunks, hasMore: true }];
      }
      listed.push({ bucket, chunks, hasMore: false });
      this.#listing = undefined;
      this.#bucketsToList.delete(bucket);
    }
    return listed;
  }

  /** See `HeartbeatRequest.rest_ms`. */
  #restMs(): number {
    const { rest, clock, intervals } = this.#options;
    return rest.isResting ? Math.max(0, untilRestTickMs(clock, restHeartbeatMs) - intervals.reportIntervalMs) : 0;
  }

  #report(): void {
    if (this.requests.length >= waitingReportsMax) {
      this.#options.cancel.abort();
      return;
    }
    const { clock, store, identity, term, deltas, drills, meter, replicator, sender, nextSequence } = this.#options;
    const sequence = nextSequence();
    const digests = this.#reportCount % digestEveryReports === 0 ? store.bucketDigests() : [];
    this.#reportCount++;
    if (this.#isWelcome) deltas.confirm(sequence - confirmAfterReports);
    const listed = this.#continueListing();
    const info = {
      sender,
      node: identity.info,
      term: term.term,
      clockMs: clock.wallMs(),
      status: store.status(),
      deltas: deltas.take(sequence),
      drillIds: drills.runningIds,
      latency: meter.summary(),
      fetches: replicator.fetches(),
      wrongSha256: replicator.wrongSha256,
      scrub: this.#options.scrubber.progress(),
      probeResults: this.#probeResults,
      restMs: this.#restMs(),
    };
    this.#probeResults = undefined;
    const finishedCheckIds = this.#finishedCheckIds.length > 0 && deltas.isSent ? this.#finishedCheckIds.splice(0) : [];
    this.requests.push(reportToWire({ ...info, sequence, digests, listed, finishedCheckIds }));
    this.#hasBacklog = this.#bucketsToList.size > 0 || !deltas.isSent;
    if (this.#hasBacklog) this.reportSoon();
  }
}
