import { dayMs, hourMs, minuteMs } from "@holdfast/base";
import { GetHistoryResponseSchema, type GetHistoryResponse, type HistorySample } from "@holdfast/proto/fleet/v1/fleet";
import { plainOf, type PlainOf } from "@holdfast/proto/plain";

/** The state of the cluster from `fromMs` to `atMs`. See `HistorySample` for the fields. */
export type Sample = PlainOf<HistorySample>;

/** A stretch of time, in ms since 1970. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * The available time ranges, shortest first. Each key is the range's name in the URL, and `tickMs` is the time between
 * two labels on the time axis.
 */
export const ranges = {
  "1min": { label: "1 min", title: "Last minute", lengthMs: minuteMs, tickMs: 15_000 },
  "5min": { label: "5 min", title: "Last 5 minutes", lengthMs: 5 * minuteMs, tickMs: minuteMs },
  "30min": { label: "30 min", title: "Last 30 minutes", lengthMs: 30 * minuteMs, tickMs: 5 * minuteMs },
  "1h": { label: "1 h", title: "Last hour", lengthMs: hourMs, tickMs: 10 * minuteMs },
  "6h": { label: "6 h", title: "Last 6 hours", lengthMs: 6 * hourMs, tickMs: hourMs },
  "24h": { label: "24 h", title: "Last 24 hours", lengthMs: dayMs, tickMs: 4 * hourMs },
  "7d": { label: "7 days", title: "Last 7 days", lengthMs: 7 * dayMs, tickMs: dayMs },
  "30d": { label: "30 days", title: "Last 30 days", lengthMs: 30 * dayMs, tickMs: 5 * dayMs },
} as const;

export type Range = keyof typeof ranges;

/** Returns the shortest range that includes a moment of this age. */
export function rangeFor(ageMs: number, among = Object.keys(ranges) as readonly Range[]): Range {
  return among.find((range) => ranges[range].lengthMs > ageMs) ?? "30d";
}

/** The recorded history of a time range that ends now. */
export interface History extends Span {
  readonly range: Range;
  /** The usual length of a sample. */
  readonly intervalMs: number;
  /** Oldest first. */
  readonly samples: readonly Sample[];
  /** The sample of the last five seconds, or undefined if nothing was recorded recently. */
  readonly current: Sample | undefined;
}

/** Samples are taken every five seconds. A sample that is older than this no longer counts as current. */
export const currentAgeMsMax = 15_000;

/**
 * Converts the server's response to a `History`. If no sample was added between two responses, the resulting histories
 * are equal, so the charts are not redrawn.
 */
export function historyFromWire(wire: GetHistoryResponse, range: Range): History {
  const { intervalMs, nowMs, samples, newest } = plainOf(GetHistoryResponseSchema, wire);
  const current = newest !== undefined && nowMs - newest.atMs < currentAgeMsMax ? newest : undefined;
  const toMs = current?.atMs ?? nowMs;
  const fromMs = toMs - ranges[range].lengthMs;
  // Samples that were stored before version 0.1.0 have no start time, and lack most series.
  const shown = samples.filter((sample) => sample.fromMs > 0 && sample.atMs > fromMs);
  return { range, intervalMs, fromMs, toMs, samples: shown, current };
}

/** Returns the sample that covers a time, or undefined if nothing was recorded then. */
export function sampleAt({ samples }: Pick<History, "samples">, atMs: number): Sample | undefined {
  return samples.find((sample) => sample.fromMs <= atMs && atMs <= sample.atMs);
}

/**
 * Returns the time from which the samples have data for every node. Returns undefined if that is true of all the
 * samples.
 */
export function nodesKeptSinceMs({ samples }: Pick<History, "samples">): number | undefined {
  return samples.findLast(({ hasAllNodes }) => !hasAllNodes)?.atMs;
}

/** A period in which a value did not change. */
export interface Run<Value> extends Span {
  /** Undefined where nothing is known. */
  readonly value: Value | undefined;
}

/** Divides the whole range into runs of equal values, oldest first. */
export function runsOf<Value>(history: History, valueOf: (sample: Sample) => Value | undefined): readonly Run<Value>[] {
  const runs: Run<Value>[] = [];
  const extend = (toMs: number, value: Value | undefined): void => {
    const last = runs.at(-1);
    const fromMs = last?.toMs ?? history.fromMs;
    if (toMs <= fromMs) return;
    if (last !== undefined && last.value === value) runs[runs.length - 1] = { ...last, toMs };
    else runs.push({ fromMs, toMs, value });
  };
  for (const sample of history.samples) {
    extend(sample.fromMs, undefined);
    extend(sample.atMs, valueOf(sample));
  }
  extend(history.toMs, undefined);
  return runs;
}

/** A point on a chart line. A null value creates a gap in the line. */
export interface Point {
  readonly atMs: number;
  readonly value: number | null;
}

/**
 * Returns a chart line through the middle of each sample. The line extends to the edges of a gap but never crosses it.
 */
export function pointsOf(samples: readonly Sample[], valueOf: (sample: Sample) => number | undefined): Point[] {
  const isJoined = (earlier: Sample | undefined, later: Sample | undefined): boolean =>
    earlier !== undefined &&
    later?.fromMs === earlier.atMs &&
    valueOf(earlier) !== undefined &&
    valueOf(later) !== undefined;
  return samples.flatMap((sample, position) => {
    const { fromMs, atMs } = sample;
    const value = valueOf(sample);
    if (value === undefined) return [];
    const points: Point[] = isJoined(samples[position - 1], sample) ? [] : [{ atMs: fromMs, value }];
    points.push({ atMs: (fromMs + atMs) / 2, value });
    if (!isJoined(sample, samples[position + 1])) points.push({ atMs, value }, { atMs, value: null });
    return points;
  });
}

/** Returns the position of a time within a span, from 0 to 100. */
export function percentOf({ fromMs, toMs }: Span, atMs: number): number {
  return Math.min(100, Math.max(0, (100 * (atMs - fromMs)) / (toMs - fromMs)));
}

/** Returns the CSS position and width of an element that covers `part` on a time axis that shows `whole`. */
export function placeIn(whole: Span, part: Span): { readonly left: string; readonly width: string } {
  const left = percentOf(whole, part.fromMs);
  return { left: `${left}%`, width: `${percentOf(whole, part.toMs) - left}%` };
}

/** Returns the times of the axis labels, which are round numbers in the local time zone. */
export function ticksOf({ range, fromMs, toMs }: History): readonly number[] {
  const { tickMs } = ranges[range];
  const offsetMs = new Date(toMs).getTimezoneOffset() * minuteMs;
  const firstMs = Math.floor((fromMs - offsetMs) / tickMs) * tickMs + offsetMs;
  // If the tick interval is an hour or less, ticks stay evenly spaced across a daylight saving change. With longer
  // intervals, ticks keep their local time of day.
  const onLocalClock = (atMs: number): number =>
    new Date(new Date(atMs - offsetMs).toISOString().slice(0, -1)).getTime();
  return Array.from({ length: Math.ceil((toMs - firstMs) / tickMs) }, (_, position) => firstMs + position * tickMs)
    .map((atMs) => (tickMs > hourMs ? onLocalClock(atMs) : atMs))
    .filter((atMs) => atMs >= fromMs && atMs < toMs);
}

const minuteFormat = new Intl.DateTimeFormat("en-GB", { timeStyle: "short" });
const dayFormat = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });
const secondFormat = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });

/** Formats a label of the time axis, such as "14:10" or "17 Dec". */
export function formatTick(range: Range, atMs: number): string {
  if (ranges[range].tickMs < minuteMs) return secondFormat.format(atMs);
  return (ranges[range].tickMs >= dayMs ? dayFormat : minuteFormat).format(atMs);
}

/** Formats a time with the precision of the history's samples, such as "14:02:11", "14:02" or "17 Dec 14:02". */
export function formatMomentIn({ intervalMs, fromMs, toMs }: History, atMs: number): string {
  if (toMs - fromMs >= dayMs) return `${dayFormat.format(atMs)} ${minuteFormat.format(atMs)}`;
  return (intervalMs < minuteMs ? secondFormat : minuteFormat).format(atMs);
}
