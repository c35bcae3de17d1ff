import { create } from "@bufbuild/protobuf";
import { isHoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { FleetQueryService, GetHistoryRequestSchema, type HistorySample } from "@holdfast/proto/fleet/v1/fleet";
import { GetSamplesRequestSchema, HistoryService } from "@holdfast/proto/history/v1/history";
import type { Network } from "@holdfast/rpc";
import { RecurringWork, type Clock, type Disk, type Timers } from "@holdfast/runtime";
import type { Leadership } from "../observed/leadership.ts";
import { HistoryFile } from "./history-file.ts";
import { resolutions, sampleIntervalMs, SampleStore } from "./sample-store.ts";

/** Nodes report their rates of the last ten seconds, so a sample that is late by less leaves no gap. */
const gapMsMin = 11_000;
/** A crash of all masters loses the samples of this time. */
const saveIntervalMs = 60_000;
/** Samples that are further in the future than this are dropped, because no new one could follow them. */
export const clockToleranceMs = 60_000;
/** A clock that would drop more than this has to stay behind for as long: it may be the wrong one, as after a boot. */
const doubtMs = 3_600_000;
/** What takes longer is fetched in the next turn, or stays a gap. */
const fetchTimeoutMs = 2000;

export interface HistoryOptions {
  readonly timers: Timers;
  readonly network: Network;
  readonly disk: Disk;
  readonly logger: Logger;
  /** The master's folder. */
  readonly data: string;
  /** With the correct date, as events have it. */
  readonly clock: Clock;
  readonly leadership: Leadership;
  /** Addresses of the other masters. */
  readonly peers: () => readonly string[];
  readonly isDiskLow: () => boolean;
  /** The current state of the cluster, as the leader sees it, without times. A `HoldfastError` leaves a gap. */
  readonly sample: (signal: AbortSignal) => Promise<HistorySample>;
}

/**
 * The history of the cluster, on every master (ADR 41). The leader takes a sample every five seconds, and the others
 * fetch it. Each keeps its own file. A master that was away fills its gaps from the leader, and a new leader from all.
 */
export class History {
  readonly store = new SampleStore();
  readonly #options: HistoryOptions;
  readonly #file: HistoryFile;
  readonly #turns: RecurringWork;
  readonly #stopping = new AbortController();
  #savedAtMs = 0;
  #filledTerm = 0;
  /** Monotonic; undefined unless the clock is in doubt. */
  #behindSinceMs: number | undefined;

  constructor(options: HistoryOptions) {
    this.#options = options;
    this.#file = new HistoryFile(this.store, options);
    this.#turns = new RecurringWork(options, sampleIntervalMs, () => this.#turn());
  }

  /** Reads the file, and begins to record. */
  async start(): Promise<void> {
    await this.#file.load();
    this.#savedAtMs = this.#options.clock.monotonicMs();
    this.#turns.start();
  }

  /** Resolves when nothing is running and the file is up to date. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#turns.stop();
    await this.#save();
  }

  /** The time that a sample would have now, in ms since 1970. */
  nowMs(): number {
    return Math.floor(this.#options.clock.wallMs());
  }

  async #turn(): Promise<void> {
    const { leadership, clock } = this.#options;
    await unlessRefused(leadership.isReady() ? this.#lead() : this.#follow());
    if (clock.monotonicMs() - this.#savedAtMs >= saveIntervalMs) await this.#save();
  }

  async #lead(): Promise<void> {
    const { leadership, peers } = this.#options;
    const sample = await this.#options.sample(this.#stopping.signal);
    const nowMs = this.nowMs();
    this.#dropFuture(nowMs);
    const lastMs = Number(this.store.newest()?.atMs ?? -Infinity);
    const fromMs = nowMs - lastMs < gapMsMin ? lastMs : Math.max(1, nowMs - sampleIntervalMs);
    if (nowMs > lastMs)
      this.#add({ ...sample, fromMs: BigInt(fromMs), atMs: BigInt(nowMs), countedAtMs: BigInt(nowMs) });
    if (this.#filledTerm === leadership.term()) return;
    this.#filledTerm = leadership.term();
    await Promise.all(peers().map((address) => unlessRefused(this.#fillFrom(address))));
  }

  async #follow(): Promise<void> {
    const { leadership, network } = this.#options;
    const address = leadership.leaderAddress();
    if (address === "") return;
    const afterMs = this.store.newest()?.atMs ?? 0n;
    const client = network.client(FleetQueryService, address);
    const answer = await client.getHistory(create(GetHistoryRequestSchema, { afterMs }), this.#call());
    this.#dropFuture(Number(answer.nowMs));
    for (const sample of answer.samples) this.#add(sample);
    if ((answer.samples[0]?.fromMs ?? 0n) > afterMs) await this.#fillFrom(address);
  }

  /** The finest resolution comes first, so that no other one lacks a sample that it has. */
  async #fillFrom(address: string): Promise<void> {
    const client = this.#options.network.client(HistoryService, address);
    for (const { intervalMs } of resolutions) {
      const { samples } = await client.getSamples(create(GetSamplesRequestSchema, { intervalMs }), this.#call());
      const limitMs = this.nowMs() + clockToleranceMs;
      this.store.fill(
        intervalMs,
        samples.filter(({ atMs }) => atMs <= limitMs),
      );
      this.#file.noteOutdated();
    }
  }

  #add(sample: HistorySample): void {
    this.store.add(sample);
    this.#file.noteAdded(sample);
  }

  #dropFuture(nowMs: number): void {
    const limitMs = nowMs + clockToleranceMs;
    const monotonicMs = this.#options.clock.monotonicMs();
    const isDoubted = this.store.recordedMsAfter(limitMs) > doubtMs;
    this.#behindSinceMs = isDoubted ? (this.#behindSinceMs ?? monotonicMs) : undefined;
    if (this.#behindSinceMs !== undefined && monotonicMs - this.#behindSinceMs < doubtMs) return;
    if (this.store.dropAfter(limitMs)) this.#file.noteOutdated();
  }

  async #save(): Promise<void> {
    this.#savedAtMs = this.#options.clock.monotonicMs();
    if (this.#options.isDiskLow()) this.#file.noteOutdated();
    else await this.#file.save();
  }

  #call(): { readonly timeoutMs: number; readonly signal: AbortSignal } {
    return { timeoutMs: fetchTimeoutMs, signal: this.#stopping.signal };
  }
}

/** There is no leader, or another master does not answer: the history has a gap, or is fetched later. */
async function unlessRefused(work: Promise<void>): Promise<void> {
  try {
    await work;
  } catch (error) {
    if (!isHoldfastError(error)) throw error;
  }
}
