import type { DomainEvent } from "@holdfast/domain/kernel";
import type { Counter, Metrics } from "@holdfast/observability";
import { drillOf } from "./event-log.ts";

/**
 * Returns a function that counts applied events by kind, with separate counters for events that a drill caused. The
 * counters are cached, because every master counts every event.
 */
export function eventCounter(metrics: Metrics): (event: DomainEvent) => void {
  const counters = new Map<string, Counter>();
  return (event) => {
    const { kind } = event;
    const isInjected = drillOf(event) !== 0;
    const key = isInjected ? `${kind}/injected` : kind;
    let counter = counters.get(key);
    if (counter === undefined) {
      const name = "holdfast_master_events_applied_total";
      const labels = { kind, injected: String(isInjected) };
      counter = metrics.counter({
        name,
        help: "Events applied by this master; injected events were caused by a drill",
        labels,
      });
      counters.set(key, counter);
    }
    counter.add();
  };
}
