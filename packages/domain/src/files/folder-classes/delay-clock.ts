/**
 * The clock for the delay of weaker classes. It counts only the time that the log has recorded in small steps, so a
 * clock that jumps ahead weakens nothing early. The time during which the cluster is switched off does not count either.
 */
import { hourMs } from "@holdfast/base";
import { changeClassPass, readClassPass } from "../../cluster/stripes/class-pass.ts";
import type { TableReader, Tables } from "../../store/tables.ts";

/** How often the leader records the time while something is waiting. */
export const tickMs = hourMs;
/** A longer gap between two records does not count at all. */
const gapMsMax = 2 * tickMs;

/** Returns the reading of the clock at a leader time. */
export function elapsedMsAt(tables: TableReader, atMs: number): number {
  const { elapsedMs, notedAtMs } = readClassPass(tables);
  const gapMs = atMs - notedAtMs;
  return gapMs > 0 && gapMs <= gapMsMax ? elapsedMs + gapMs : elapsedMs;
}

/** Advances the clock to a leader time, and returns its reading. */
export function advanceDelayClock(tables: Tables, atMs: number): number {
  const elapsedMs = elapsedMsAt(tables, atMs);
  changeClassPass(tables, { elapsedMs, notedAtMs: atMs });
  return elapsedMs;
}
