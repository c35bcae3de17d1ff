import type { Clock } from "@holdfast/runtime";
import type { Message, VoteRequest } from "../core/messages.ts";
import type { PeerId, Term } from "../core/types.ts";
import type { RaftSettings } from "./settings.ts";

/** Timeouts are this many times as long as the delays that occur. */
const margin = 3;
/** How long a delay is remembered. */
const keptMs = 120_000;
/** After a start or the loss of the leader's connection, timeouts are as usual for so many of the shortest ones. */
const quickElections = 4;

/**
 * Makes timeouts longer while the machines are busy, so that a leader that is only slow stays. The evidence is delays
 * that ended by themselves: this process ran late, a vote took long, or a member's heartbeats paused and went on. That
 * includes a leader that speaks again after it was needlessly replaced. One delay alone changes nothing.
 */
export class TimeoutExtension {
  readonly #clock: Clock;
  readonly #settings: RaftSettings;
  /** Oldest first; they don't overlap. */
  #delays: { readonly endMs: number; lengthMs: number }[] = [];
  #ticks = 0;
  /** By member: its last heartbeat, or answer to one. */
  readonly #heard = new Map<PeerId, { readonly term: Term; readonly atMs: number }>();
  /** Undefined at the start, and after the connection to the leader broke. */
  #leader: PeerId | undefined;
  #leaderlessSinceMs: number;
  /** The last election in which this node asked for votes. */
  #campaign: { readonly term: Term; readonly atMs: number } | undefined;

  constructor(clock: Clock, settings: RaftSettings) {
    this.#clock = clock;
    this.#settings = settings;
    this.#leaderlessSinceMs = clock.monotonicMs();
  }

  /** By how many ticks timeouts are longer now. A broken connection is no delay, so a killed leader is replaced as ever. */
  ticks(): number {
    const [oldest] = this.#delays;
    const nowMs = this.#clock.monotonicMs();
    if (oldest !== undefined && nowMs - oldest.endMs > keptMs) this.#update();
    const isQuick = this.#leader === undefined && nowMs - this.#leaderlessSinceMs < quickElections * this.#electionMs;
    return isQuick ? 0 : this.#ticks;
  }

  /** Call it when this node asks for a vote. */
  noteSent({ term, isPreVote }: VoteRequest): void {
    if (!isPreVote) this.#campaign = { term, atMs: this.#clock.monotonicMs() };
  }

  /** Call it for every message that arrives. */
  noteMessage(message: Message): void {
    const { kind, from, to, term } = message;
    if (message.kind === "voteResponse" && !message.isPreVote && term === this.#campaign?.term)
      this.noteDelay(this.#clock.monotonicMs() - this.#campaign.atMs);
    if (kind !== "heartbeatRequest" && kind !== "heartbeatResponse") return;
    const { heartbeatTicks, tickMs } = this.#settings;
    const atMs = this.#clock.monotonicMs();
    const before = this.#heard.get(from);
    this.#heard.set(from, { term, atMs });
    this.#leader = kind === "heartbeatRequest" ? from : to;
    if (before?.term === term) this.noteDelay(atMs - before.atMs - heartbeatTicks * tickMs);
  }

  /** Call it when the connection to a member broke. */
  noteUnreachable(peer: PeerId): void {
    this.#heard.delete(peer);
    if (peer !== this.#leader) return;
    this.#leader = undefined;
    this.#leaderlessSinceMs = this.#clock.monotonicMs();
  }

  /** Call it when a delay has just ended. One that the longest timeout would not cover is a failure, and is ignored. */
  noteDelay(lengthMs: number): void {
    const electionMs = this.#electionMs;
    if (lengthMs * margin <= electionMs || lengthMs > 2 * electionMs + this.#settings.timeoutExtensionMsMax) return;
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
    this.#delays = this.#delays.filter(({ endMs }) => nowMs - endMs <= keptMs);
    const [, secondLongestMs = 0] = this.#delays.map(({ lengthMs }) => lengthMs).sort((left, right) => right - left);
    const extensionMs = Math.min(margin * secondLongestMs - this.#electionMs, timeoutExtensionMsMax);
    this.#ticks = Math.max(0, Math.floor(extensionMs / tickMs));
  }
}
