import type { ClusterEvent } from "../events/use-events.ts";
import { percentOf, type Span } from "./history.ts";

/** Events share one mark if the distance between them is less than this percentage of the time axis. */
const distancePercentMin = 3;
const worstFirst = ["critical", "warning", "ok", "info"];

/** A mark on the time axis, for events that happened at about the same time. */
export interface Mark {
  /** The most severe event, or the earliest of several that are equally severe. */
  readonly event: ClusterEvent;
  /** All events that the mark represents, oldest first. */
  readonly events: readonly ClusterEvent[];
  /** The mark's position on the time axis, from 0 to 100. */
  readonly percent: number;
}

/**
 * Groups events into marks on a time axis. The events must be sorted newest first, and the marks are returned oldest
 * first.
 */
export function marksOf(span: Span, events: readonly ClusterEvent[]): readonly Mark[] {
  const groups: ClusterEvent[][] = [];
  for (const event of events.filter(({ atMs }) => atMs >= span.fromMs).toReversed()) {
    const group = groups.at(-1) ?? [];
    const [first] = group;
    if (first && percentOf(span, event.atMs) - percentOf(span, first.atMs) < distancePercentMin) group.push(event);
    else groups.push([event]);
  }
  const rankOf = ({ severity }: ClusterEvent): number => worstFirst.indexOf(severity);
  return groups.map((group) => {
    const event = group.reduce((worst, other) => (rankOf(other) < rankOf(worst) ? other : worst));
    return { event, events: group, percent: percentOf(span, event.atMs) };
  });
}

/** Returns the mark at the crosshair's position, if there is one. */
export function markAt(marks: readonly Mark[], percent: number): Mark | undefined {
  const distanceOf = (mark: Mark): number => Math.abs(mark.percent - percent);
  return marks
    .filter((mark) => distanceOf(mark) < distancePercentMin / 2)
    .sort((left, right) => distanceOf(left) - distanceOf(right))[0];
}

/** Returns a mark's label, such as "attic went offline, and 2 more". */
export function markText({ event, events }: Mark): string {
  return events.length === 1 ? event.summary : `${event.summary}, and ${events.length - 1} more`;
}
