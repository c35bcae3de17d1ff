import type { Clock } from "@holdfast/runtime";
import type { Message, VoteRequest } from "../core/messages.ts";
import type { PeerId, Term } from "../core/types.ts";
import type { RaftSettings } from "./settings.ts";

/** Timeouts are extended to this multiple of the observed delays. */
const delayFactor = 3;
/** How long a delay is remembered. */
export const delayRetentionMs = 120_000;
/**
 * Timeouts are not extended immediately after startup, or after the connection to the leader has broken. This is the
 * length of that period, in election timeouts.
 */
const quickElections = 4;

/**
 * Extends the election timeouts while the machines are overloaded, so that a leader is not replaced merely for being
 * slow. The extension is based on temporary delays, such as a late timer in this process, a slow vote, or a pause in a
 * member's heartbeats. Only the second longest recent delay counts, so a single delay has no effect.
 */
export class TimeoutExtension {
  readonly #clock: Clock;
  readonly #settings: RaftSettings;
  /** The recent delays, oldest first. They never overlap. */
  #delays: { readonly endMs: number; lengthMs: number }[] = [];
  #ticks = 0;
  /** When each member last sent a heartbeat or answered one. */
  readonly #lastHeartbeats = new Map<PeerId, { readonly term: Term; readonly atMs: number }>();
  /** The last known leader. It is undefined at the start, and after the connection to the leader broke. */
  #leader: PeerId | undefined;
  #leaderlessSinceMs: number;
  /** The last election in which this node asked for votes. */
  #campaign: { readonly term: Term; readonly atMs: number } | undefined;

  constructor(clock: Clock, settings: RaftSettings) {
    this.#clock = clock;
    this.#settings = settings;
    this.#leaderlessSinceMs = clock.monotonicMs();
  }

  /** Returns how many ticks to add to timeouts. It is 0 right after the leader has crashed, so that failover stays fast. */
  ticks(): number {
    const [oldest] = this.#delays;
    const nowMs = this.#clock.monotonicMs();
    if (oldest !== undefined && nowMs - oldest.endMs > delayRetentionMs) this.#update();
    const isQuick = this.#leader === undefined && nowMs - this.#leaderlessSinceMs < quickElections * this.#electionMs;
    return isQuick ? 0 : this.#ticks;
  }

  /** Call this when this node asks for a vote. */
  noteSent({ term, isPreVote }: VoteRequest): void {
    if (!isPreVote) this.#campaign = { term, atMs: this.#clock.monotonicMs() };
  }

  /** Call this for every message that arrives. */
  noteMessage(message: Message): void {
    const { kind, from, to, term } = message;
    if (message.kind === "voteResponse" && !message.isPreVote && term === this.#campaign?.term)
      this.noteDelay(this.#clock.monotonicMs() - this.#campaign.atMs);
    if (kind !== "heartbeatRequest" && kind !== "heartbeatResponse") return;
    const { heartbeatTicks, tickMs } = this.#settings;
    const atMs = this.#clock.monotonicMs();
    const before = this.#lastHeartbeats.get(from);
    this.#lastHeartbeats.set(from, { term, atMs });
    this.#leader = kind === "heartbeatRequest" ? from : to;
    if (before?.term === term) this.noteDelay(atMs - before.atMs - heartbeatTicks * tickMs);
  }

  /** Call this while the group rests. The time until the next heartbeat has been announced, so it is not a delay. */
  notePause(): void {
    this.#lastHeartbeats.clear();
  }

  /** Call this when the connection to a member broke. */
  noteUnreachable(peer: PeerId): void {
    this.#lastHeartbeats.delete(peer);
    if (peer !== this.#leader) return;
    this.#leader = undefined;
    this.#leaderlessSinceMs = this.#clock.monotonicMs();
  }

  /** Call this when a delay has ended. A delay that exceeds even the longest timeout is an outage, and is ignored. */
  noteDelay(lengthMs: number): void {
    const electionMs = this.#electionMs;
    if (lengthMs * delayFactor <= electionMs || lengthMs > 2 * electionMs + this.#settings.timeoutExtensionMsMax)
      return;
    const endMs = this.#clock.monotonicMs();
    const last = this.#delays.at(-1);
    if (last !== undefined && endMs - lengthMs < last.endMs) last.lengthMs = Math.max(last.lengthMs, lengthMs);
    else this.#delays.push({ endMs, lengthMs });
    this.#update();
  }

  get #electionMs(): number {
    return this.#settings.electionTicksMin * this.#settings.tickMs;
  }

  #update(): void {
    const { tickMs, timeoutExtensionMsMax } = this.#settings;
    const nowMs = this.#clock.monotonicMs();
    this.#delays = this.#delays.filter(({ endMs }) => nowMs - endMs <= delayRetentionMs);
    const [, secondLongestMs = 0] = this.#delays.map(({ lengthMs }) => lengthMs).sort((left, right) => right - left);
    const extensionMs = Math.min(delayFactor * secondLongestMs - this.#electionMs, timeoutExtensionMsMax);
    this.#ticks = Math.max(0, Math.floor(extensionMs / tickMs));
  }
}
