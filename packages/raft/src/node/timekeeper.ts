import type { Timer } from "@holdfast/runtime";
import type { Tick } from "../core/input.ts";
import type { RaftView } from "../core/raft-core.ts";
import type { LogIndex } from "../core/types.ts";
import { promisesKeptMs } from "./membership/promises.ts";
import { isSuperseded } from "./membership/survivor.ts";
import type { OpenedNode } from "./node-deps.ts";
import { writeFailed, type RaftLoop } from "./raft-loop.ts";
import { Ticker } from "./ticker.ts";

/**
 * A follower wakes up when a heartbeat is overdue by this many ticks, so that it can detect a stall in its own process.
 */
const overdueTicks = 2;

/**
 * Drives a node's timeouts. Each turn of the loop begins with the ticks that have passed, and ends by setting one timer for
 * the next deadline. An idle leader therefore wakes up only to send heartbeats, and an idle follower only when a heartbeat
 * arrives or is overdue. No ticks pass while the node rests (see `GroupRest`).
 */
export class Timekeeper {
  readonly #opened: OpenedNode;
  readonly #loop: RaftLoop;
  readonly #showMetrics: () => void;
  readonly #ticker: Ticker;
  #idleWrite: Timer | undefined;
  /** Whether this node was the leader at the end of the last turn. */
  #isLeader = false;
  /** The number of ticks that the current turn began with. */
  #ticks = 0;
  #isPaused = false;

  constructor(opened: OpenedNode, loop: RaftLoop, showMetrics: () => void) {
    const { ports, settings } = opened;
    this.#opened = opened;
    this.#loop = loop;
    this.#showMetrics = showMetrics;
    this.#ticker = new Ticker({
      ...ports,
      tickMs: settings.tickMs,
      onDue: () => loop.scheduleTurn(),
      onLate: (lateMs) => {
        loop.deps.extension.noteDelay(lateMs);
        if (lateMs > settings.loopStallMs) loop.emit({ kind: "loopStalled", lateMs });
      },
    });
  }

  start(): void {
    this.#ticker.start();
  }

  stop(): void {
    this.#ticker.stop();
    this.#loop.deps.rest.stop();
    this.#idleWrite?.cancel();
  }

  /**
   * Returns the ticks that have passed, as inputs for the core. After a stall, a leader sends its heartbeats immediately,
   * but a follower first gets time to receive waiting messages, so that it does not start a needless election.
   */
  beforeTurn(): readonly Tick[] {
    const { bootstrap, lease, extension } = this.#loop.deps;
    this.#ticks = this.#isPaused ? 0 : this.#ticker.take(!this.#isLeader);
    if (this.#ticks === 0 || bootstrap.joinState === "undecided" || isSuperseded(this.#loop.view())) return [];
    const tick: Tick = { kind: "tick", isBound: lease.isBound, extensionTicks: extension.ticks() };
    return Array.from({ length: this.#ticks }, () => tick);
  }

  /** Does the periodic work, and sets the timer for the next deadline. */
  afterTurn(view: RaftView): void {
    const { core, deps } = this.#loop;
    this.#isLeader = view.role === "leader";
    if (this.#ticks > 0) this.#doPeriodicWork(view);
    this.planIdleWrite();
    const wasPaused = this.#isPaused;
    this.#isPaused = deps.rest.isPaused;
    if (this.#isPaused) {
      deps.extension.notePause();
      return this.#ticker.stop();
    }
    if (wasPaused) this.#ticker.start(this.#isLeader && deps.rest.isOver ? core.ticksToTimeout() : 0);
    const needsEveryTick = !deps.bootstrap.mayVote || deps.confChanges.isTiming;
    const ticksMax = needsEveryTick ? 1 : this.#opened.settings.heartbeatTicks + overdueTicks;
    this.#ticker.plan(Math.min(core.ticksToTimeout(), ticksMax));
  }

  /** Schedules a write of the log's bookkeeping, which is normally written together with the next entries. */
  planIdleWrite(): void {
    const { writer } = this.#loop.deps;
    if (this.#idleWrite !== undefined || !writer.hasIdleWork || !this.#loop.isRunning) return;
    this.#idleWrite = this.#opened.ports.timers.after(promisesKeptMs, () => {
      this.#idleWrite = undefined;
      const written = writer.writePromises().then(() => this.planIdleWrite());
      this.#loop.watch(written, writeFailed);
    });
  }

  /** Lets a new node look for its group, lets the leader continue membership changes, and updates the metrics. */
  #doPeriodicWork(view: RaftView): void {
    const { ports, incarnation, config } = this.#opened;
    const { bootstrap, transport, confChanges, listener } = this.#loop.deps;
    const isHelloDue = bootstrap.tick();
    this.#loop.beginLogWhenClear();
    if (isHelloDue) transport.hello();
    if (bootstrap.joinState === "undecided") return;

    if (view.role === "leader")
      listener.onEveryoneHas(Math.min(view.commitIndex, ...view.peers.map((peer) => peer.matchIndex)) as LogIndex);
    const nowMs = ports.clock.monotonicMs();
    confChanges.saw(config.id, incarnation, nowMs);
    const change = confChanges.next(view, nowMs);
    if (change !== undefined) void this.#loop.changeConfiguration(change).finally(() => confChanges.settled());
    this.#showMetrics();
  }
}
