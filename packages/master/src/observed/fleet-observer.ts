import { minuteMs, must } from "@holdfast/base";
import { shareDisks, type NodeRow } from "@holdfast/domain/cluster";
import type { ObservedNode } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import type { Clock } from "@holdfast/runtime";
import {
  livenessLastsMs,
  livenessOf,
  type LivenessInfo,
  type LivenessLimits,
  type LivenessView,
  type ObservedLiveness,
} from "./liveness/plan.ts";
import { planSlowness, type Slowness } from "./liveness/slowness.ts";
import { planWarnings, type NodeWarning, type WarningLimits, type StreamBreaks } from "./liveness/warnings.ts";
import { isSameLoad, type NodeDetails, type NodeLoad, type NodeReport } from "./node-report.ts";
import { ReachabilityObserver } from "./reachability/reachability-observer.ts";

/** A node that wants to open a heartbeat stream. */
interface StreamClaim {
  readonly nodeId: number;
  readonly incarnation: string;
}

/** Whether a report was accepted, was older than an accepted one, or came from a stream that has been replaced. */
export type AcceptOutcome = "accepted" | "stale" | "superseded";

interface Observed {
  readonly nodeId: number;
  readonly streamNumber: number;
  readonly incarnation: string;
  /** The number of the last accepted report, or undefined if none has been accepted yet. */
  sequence: number | undefined;
  lastHeartbeatMs: number;
  /** See `LivenessInfo`. */
  restMs: number;
  isStreamOpen: boolean;
  load: NodeLoad | undefined;
  details: NodeDetails | undefined;
  /** How far the node's clock was ahead of the correct time at the last report. */
  clockAheadMs: number;
}

/** The last report of a node. */
export interface LastReport {
  readonly load: NodeLoad | undefined;
  readonly details: NodeDetails | undefined;
  readonly incarnation: string;
  readonly ageMs: number;
  /** How far the node's clock is ahead of the correct time; negative if it is behind. */
  readonly clockAheadMs: number;
}

/** How long a broken heartbeat stream is remembered. */
const breakWindowMs = 5 * minuteMs;
const breaksMax = 32;

/** How long the result of `observedNodes` is cached. */
const cacheMs = 100;

/**
 * The leader's view of each node's liveness and load, based on heartbeats. It is kept only in memory, so a new leader
 * starts with an empty view. Anything that must survive a leader change is stored as an event.
 */
export class FleetObserver {
  readonly reachability = new ReachabilityObserver(() => {
    this.#cache = undefined;
    this.#noteChange();
  });
  readonly #clock: Clock;
  readonly #dateMs: () => number;
  readonly #limits: LivenessLimits;
  readonly #warningLimits: WarningLimits;
  readonly #observed = new Map<number, Observed>();
  readonly #comparedNodeIds = new Set<number>();
  readonly #listeners: (() => void)[] = [];
  /**
   * A summary of every node's liveness and warning at the last call of `judge`. The next call compares it to detect
   * changes.
   */
  #judged = "";
  #watchingSinceMs: number;
  #streamCount = 0;
  #slowness: ReadonlyMap<number, Slowness> = new Map();
  #warnings: ReadonlyMap<number, NodeWarning> = new Map();
  /** The times at which each node's streams broke recently, oldest first. */
  readonly #breaksMs = new Map<number, number[]>();
  #cache: { readonly atMs: number; readonly nodes: ReadonlyMap<number, ObservedNode>; isOutdated: boolean } | undefined;

  /** `dateMs` returns the correct time, which can be earlier than the time that `clock` shows. */
  constructor(
    clock: Clock,
    limits: { readonly liveness: LivenessLimits; readonly warning: WarningLimits },
    dateMs = () => clock.wallMs(),
  ) {
    this.#clock = clock;
    this.#dateMs = dateMs;
    this.#limits = limits.liveness;
    this.#warningLimits = limits.warning;
    this.#watchingSinceMs = clock.monotonicMs();
  }

  /**
   * Calls the listener whenever the observed state of the nodes changes. A heartbeat that reports the same load as the
   * previous heartbeat does not count as a change.
   */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  #noteChange(): void {
    if (this.#cache !== undefined) this.#cache.isOutdated = true;
    for (const listener of this.#listeners) listener();
  }

  /**
   * Call this when leadership begins. It clears the view, so that every node has the full timeout before it counts as
   * dead.
   */
  restart(rows: readonly NodeRow[] = []): void {
    this.reachability.restart(rows);
    this.#observed.clear();
    this.#comparedNodeIds.clear();
    this.#breaksMs.clear();
    this.#slowness = new Map();
    this.#warnings = new Map();
    this.#cache = undefined;
    this.forgive();
  }

  /** Call this after the process was paused. Heartbeats may have been missed, so every node's timeout starts again. */
  forgive(): void {
    this.#watchingSinceMs = this.#clock.monotonicMs();
  }

  /** Call this when the nodes are told to stop resting. Their silence then counts from now at the latest. */
  noteWake(): void {
    for (const observed of this.#observed.values()) this.#endRest(observed);
    this.#noteChange();
  }

  #endRest(observed: Observed): void {
    observed.restMs = Math.min(observed.restMs, this.#clock.monotonicMs() - observed.lastHeartbeatMs);
  }

  /** Opens a heartbeat stream, which supersedes the node's earlier streams, and returns its number. */
  openStream(claim: StreamClaim): number {
    const present = this.#observed.get(claim.nodeId);
    const same = present?.incarnation === claim.incarnation ? present : undefined;
    // A restarted node may have lost replicas while it was stopped.
    if (same === undefined) this.#comparedNodeIds.delete(claim.nodeId);
    if (same === undefined) this.reachability.noteStarted(claim.nodeId);
    this.#streamCount += 1;
    this.#cache = undefined;
    this.#observed.set(claim.nodeId, {
      nodeId: claim.nodeId,
      streamNumber: this.#streamCount,
      incarnation: claim.incarnation,
      sequence: same?.sequence,
      lastHeartbeatMs: this.#clock.monotonicMs(),
      restMs: 0,
      isStreamOpen: true,
      load: same?.load,
      details: same?.details,
      clockAheadMs: same?.clockAheadMs ?? 0,
    });
    this.#noteChange();
    return this.#streamCount;
  }

  /** Processes a report. Reports that arrive out of order change nothing. */
  accept(
    nodeId: number,
    streamNumber: number,
    report: Pick<NodeReport, "sequence" | "load"> & Partial<Pick<NodeReport, "details" | "restMs">>,
  ): AcceptOutcome {
    const observed = this.#observed.get(nodeId);
    if (observed === undefined || observed.streamNumber !== streamNumber) return "superseded";
    if (observed.sequence !== undefined && report.sequence <= observed.sequence) return "stale";
    const nowMs = this.#clock.monotonicMs();
    const wasLate = nowMs - observed.lastHeartbeatMs - observed.restMs >= this.#limits.suspectAfterMs;
    if (wasLate || !isSameLoad(observed, report)) this.#noteChange();
    observed.restMs = report.restMs ?? 0;
    observed.sequence = report.sequence;
    observed.lastHeartbeatMs = nowMs;
    observed.load = report.load;
    observed.details = report.details;
    const clockMs = report.details?.clockMs;
    observed.clockAheadMs = clockMs === undefined ? 0 : Math.round(clockMs - this.#dateMs());
    return "accepted";
  }

  /** Marks a stream as closed, unless the node has opened a new one. */
  closeStream(nodeId: number, streamNumber: number): void {
    const observed = this.#observed.get(nodeId);
    if (observed === undefined || observed.streamNumber !== streamNumber) return;
    observed.isStreamOpen = false;
    this.#endRest(observed);
    this.reachability.noteResults(nodeId);
    this.#cache = undefined;
    const breaksMs = this.#breaksMs.get(nodeId) ?? [];
    this.#breaksMs.set(nodeId, [...breaksMs, this.#clock.monotonicMs()].slice(-breaksMax));
    this.#noteChange();
  }

  /** Call this when a node was stopped in an orderly way, so that its closed stream does not count against it. */
  forgetBreaks(nodeId: number): void {
    this.#breaksMs.delete(nodeId);
  }

  /**
   * Updates the warnings, and detects liveness changes that are caused only by the passage of time. The liveness
   * controller calls this method in every step and passes the leader time. Returns the number of milliseconds for which
   * the result stays valid if nothing else changes.
   */
  judge(tables: TableReader, rows: readonly NodeRow[], atMs: number): number {
    const limits = this.#warningLimits;
    const nowMs = this.#clock.monotonicMs();
    const samples = [...this.#observed.values()].flatMap(({ nodeId, details, isStreamOpen }) =>
      details === undefined || !isStreamOpen ? [] : [{ nodeId, ...details.latency }],
    );
    this.#slowness = planSlowness(this.#slowness, { nowMs, samples, limits });
    const breaksOf = (nodeId: number): StreamBreaks => this.#breaksOf(nodeId, nowMs);
    this.#warnings = planWarnings(tables, rows, { atMs, slowness: this.#slowness, breaksOf, limits });
    this.#cache = undefined;
    const judged = rows.map((row) => `${this.livenessOf(row)} ${this.#warnings.has(row.nodeId)}`).join();
    if (judged !== this.#judged) this.#noteChange();
    this.#judged = judged;
    const isTurningSlow = [...this.#slowness.values()].some(({ otherwiseSinceMs }) => otherwiseSinceMs !== undefined);
    return isTurningSlow || this.#warnings.size > 0 ? 0 : livenessLastsMs(this.view(rows));
  }

  /** Returns the node's warning, if it has one. A node with a warning is used only when no other node is available. */
  warningOf(nodeId: number): NodeWarning | undefined {
    return this.#warnings.get(nodeId);
  }

  #breaksOf(nodeId: number, nowMs: number): StreamBreaks {
    const recent = (this.#breaksMs.get(nodeId) ?? []).filter((atMs) => nowMs - atMs < breakWindowMs);
    return { count: recent.length, lastAgoMs: nowMs - (recent.at(-1) ?? Number.NEGATIVE_INFINITY) };
  }

  /** Returns the input for `planLiveness`. */
  view(rows: readonly NodeRow[]): LivenessView {
    return { ...this.#viewNow(), nodes: rows.map((row) => this.#infoOf(row)) };
  }

  /** The current liveness of a node. */
  livenessOf(row: NodeRow): ObservedLiveness {
    return livenessOf(this.#infoOf(row), this.#viewNow());
  }

  /** Whether a node's heartbeats are arriving, regardless of whether other machines can connect to it. */
  isHeard(nodeId: number): boolean {
    const info = { ...this.#infoOf({ nodeId, name: "", isDown: false }), unreachableReason: undefined };
    return livenessOf(info, this.#viewNow()) === "live";
  }

  /** Returns the nodes that have reported to this leader, keyed by id. The result may be up to 100 ms old. */
  observedNodes(): ReadonlyMap<number, ObservedNode> {
    const nowMs = this.#clock.monotonicMs();
    if (this.#cache !== undefined && nowMs - this.#cache.atMs < cacheMs) {
      // A change may have woken the calling controller, although the cached result does not include that change yet.
      // Notify the listeners again, so that the controller runs once more after the cache has expired.
      if (this.#cache.isOutdated) this.#noteChange();
      return this.#cache.nodes;
    }
    const view = this.#viewNow();
    const heard = [...this.#observed.values()].flatMap(({ nodeId, load, details }) => {
      if (load === undefined) return [];
      const liveness = livenessOf(this.#infoOf({ nodeId, name: "", isDown: false }), view);
      const disks = (details?.disks ?? []).filter(({ state }) => state !== "failed");
      const { freeBytes, capacityBytes } = load;
      return [{ nodeId, load, liveness, isAlive: liveness !== "dead", disks, freeBytes, capacityBytes }];
    });
    const shares = shareDisks(heard);
    const nodes = new Map<number, ObservedNode>();
    for (const { nodeId, load, liveness } of heard) {
      const share = must(shares.get(nodeId), "every node that was heard has its share");
      const warning = this.#warnings.get(nodeId);
      nodes.set(nodeId, {
        ...load,
        ...share,
        nodeId,
        liveness,
        isCompared: this.#comparedNodeIds.has(nodeId),
        ...(warning === undefined ? {} : { warning }),
      });
    }
    this.#cache = { atMs: nowMs, nodes, isOutdated: false };
    return nodes;
  }

  /** Records that the node's inventory was compared with the log; see `ObservedNode.isCompared`. */
  noteCompared(nodeId: number): void {
    if (!this.#comparedNodeIds.has(nodeId)) this.#noteChange();
    this.#comparedNodeIds.add(nodeId);
  }

  /** The last report that a node has sent to this leader, if any. */
  lastReport(nodeId: number): LastReport | undefined {
    const observed = this.#observed.get(nodeId);
    if (observed === undefined) return undefined;
    const { load, details, incarnation, clockAheadMs } = observed;
    return { load, details, incarnation, clockAheadMs, ageMs: this.#clock.monotonicMs() - observed.lastHeartbeatMs };
  }

  #viewNow(): Omit<LivenessView, "nodes"> {
    return { nowMs: this.#clock.monotonicMs(), watchingSinceMs: this.#watchingSinceMs, limits: this.#limits };
  }

  #infoOf(row: Pick<NodeRow, "nodeId" | "name" | "isDown">): LivenessInfo {
    const observed = this.#observed.get(row.nodeId);
    return {
      nodeId: row.nodeId,
      name: row.name,
      isDown: row.isDown,
      lastHeartbeatMs: observed?.lastHeartbeatMs,
      restMs: observed?.restMs,
      isStreamOpen: observed?.isStreamOpen ?? false,
      unreachableReason: this.reachability.reasonOf("node", row.nodeId),
    };
  }
}
