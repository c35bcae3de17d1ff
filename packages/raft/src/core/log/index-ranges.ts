import { sumOf } from "@holdfast/base";
import type { LogIndex } from "../types.ts";

/** A range of log indexes that includes both ends. */
export interface IndexRange {
  readonly from: LogIndex;
  readonly to: LogIndex;
}

/** A set of indexes as ascending ranges, which are not empty and do not touch. */
export type IndexRanges = readonly IndexRange[];

/** Number of indexes in the set. */
export function countOf(ranges: IndexRanges): number {
  return sumOf(ranges, ({ from, to }) => to - from + 1);
}

/** Adds a range that comes after all others. */
export function withAppended(ranges: IndexRanges, added: IndexRange): IndexRanges {
  if (added.from > added.to) return ranges;
  const last = ranges.at(-1);
  if (last === undefined || last.to + 1 < added.from) return [...ranges, added];
  return [...ranges.slice(0, -1), { from: last.from, to: added.to }];
}

/** Removes the indexes from `removed.from` to `removed.to`. */
export function without(ranges: IndexRanges, removed: { readonly from: number; readonly to: number }): IndexRanges {
  if (ranges.length === 0) return ranges;
  return ranges.flatMap(({ from, to }) => {
    if (to < removed.from || from > removed.to) return [{ from, to }];
    const parts: IndexRange[] = [];
    if (from < removed.from) parts.push({ from, to: (removed.from - 1) as LogIndex });
    if (to > removed.to) parts.push({ from: (removed.to + 1) as LogIndex, to });
    return parts;
  });
}

/** Returns the part of the set within `wanted`. */
export function intersection(ranges: IndexRanges, wanted: IndexRange): IndexRanges {
  return ranges.flatMap((range) => {
    const from = Math.max(range.from, wanted.from) as LogIndex;
    const to = Math.min(range.to, wanted.to) as LogIndex;
    return from <= to ? [{ from, to }] : [];
  });
}
