import { nodeTable, readRefusedNodes } from "@holdfast/domain/cluster";
import { readerOf } from "@holdfast/domain/store";
import type { Metrics } from "@holdfast/observability";
import type { KeyValueStore } from "@holdfast/runtime";
import { readProgress } from "./application/fold-entry.ts";
import type { ProjectionsStateMachine } from "./application/state-machine.ts";
import type { FleetObserver } from "./observed/fleet-observer.ts";
import type { Leadership } from "./observed/leadership.ts";
import { nodeToWire } from "./observed/node-to-wire.ts";
import { changesOf } from "./projections/change-feed-changes.ts";
import type { ChangeFeed } from "./projections/change-feed.ts";
import { eventCounter } from "./projections/event-counter.ts";
import type { Fleet } from "./services/fleet-service.ts";

export interface FeedAppliedOptions {
  readonly stateMachine: ProjectionsStateMachine;
  readonly store: KeyValueStore;
  readonly metrics: Metrics;
  readonly feed: ChangeFeed;
  readonly fleet: Fleet;
  readonly observer: FleetObserver;
  readonly leadership: Leadership;
  /**
   * Receives the uuid of each removed node, with the reason why that node is refused. It is called at startup and
   * whenever the list changes.
   */
  readonly refuseNodes: (reasons: ReadonlyMap<string, string>) => void;
}

/** Forwards applied batches to the metrics, the change feed and the heartbeat streams. */
export function feedApplied(options: FeedAppliedOptions): void {
  const { stateMachine, store, metrics, feed, fleet, observer, leadership } = options;
  const countEvent = eventCounter(metrics);
  options.refuseNodes(readRefusedNodes(readerOf(store)));
  stateMachine.onReplaced((index) => {
    feed.reset({ index, atMs: readProgress(readerOf(store)).atMs });
    options.refuseNodes(readRefusedNodes(readerOf(store)));
  });
  stateMachine.onApplied((batch) => {
    for (const event of batch.events) countEvent(event);
    if (batch.events.some(({ kind }) => kind === "nodeRemoved")) options.refuseNodes(readRefusedNodes(batch.tables));
    const changes = changesOf(batch, (nodeId) => {
      const row = batch.tables.get(nodeTable, [nodeId]);
      return row === undefined ? undefined : nodeToWire(row, batch.tables, leadership.isReady() ? observer : undefined);
    });
    feed.publish({ index: batch.index, atMs: batch.atMs, changes });
    fleet.onApplied(batch);
  });
}
