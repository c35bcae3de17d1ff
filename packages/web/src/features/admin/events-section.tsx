import type { ReactNode } from "react";
import type { LoggedEvent } from "@holdfast/proto/master/v1/master";
import { formatClock, formatMoment } from "../../lib/format.ts";
import styles from "./events-section.module.css";
import { useEvents } from "./use-cluster.ts";

/** Recent events, newest first. Those caused by failure drills are marked. */
export function EventsSection({ index }: { readonly index: number }): ReactNode {
  const events = useEvents(index);
  return (
    <section aria-labelledby="events">
      <h2 id="events">Recent events</h2>
      {events === undefined ? null : events.length === 0 ? (
        <p className={styles["none"]}>No events yet.</p>
      ) : (
        <ol className={styles["events"]}>
          {events.map((event, position) => (
            <li key={`${event.index} ${position}`}>
              <time title={formatMoment(Number(event.atMs))}>{formatClock(Number(event.atMs))}</time>
              <code>{event.type}</code>
              <span>
                {event.summary}
                {isInjected(event) && <span className={styles["injected"]}>injected</span>}
              </span>
              <span className={styles["actor"]}>{event.actor}</span>
            </li>
          ))}
        </ol>
      )}
    </section>
  );
}

function isInjected(event: LoggedEvent): boolean {
  return event.drillId > 0n || event.type === "DrillStarted" || event.type === "DrillEnded";
}
