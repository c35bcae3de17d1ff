import { sumOf } from "@holdfast/base";
import { entryBytes, type Entry, type HardState, type SnapshotMeta, type TermRun } from "../core/log/entries.ts";
import { withAppended, intersection, without, type IndexRanges } from "../core/log/index-ranges.ts";
import { extendRuns, fillRuns, runOf, truncateRuns, unknownTerm } from "../core/log/term-runs.ts";
import { nobody, type LogIndex, type Term } from "../core/types.ts";
import type { RecordedChange } from "./change-codec.ts";
import { LogMap, type LogRun } from "./log-map.ts";
import type { LogBoot } from "./log-store.ts";

/** Position of a record. */
export type RecordPlace = Pick<LogRun, "segment" | "offset" | "bytes">;

/** What a record's header says about the log. */
export interface RecordOutline {
  /** Index of its first entry, or of the next entry if it has none. */
  readonly firstIndex: number;
  /** The term of the log's last entry once this record has been applied. */
  readonly lastTerm: number;
}

/** Applies the records of a log in order and computes the state with which the core starts. */
export class Replay {
  readonly map = new LogMap();
  readonly #windowBytesMax: number;
  #hardState: HardState = { term: 0 as Term, vote: nobody, commit: 0 as LogIndex };
  #start: SnapshotMeta;
  #lastIndex: LogIndex;
  /** Term of the last entry, if that entry is missing. */
  #lostTerm = unknownTerm;
  #missing: IndexRanges = [];
  #termRuns: TermRun[] = [];
  #configurations: Entry[] = [];
  #window: Entry[] = [];
  #windowBytes = 0;
  #intent: SnapshotMeta | undefined;
  #promises: Uint8Array | undefined;
  #isDecided = false;

  constructor(founding: SnapshotMeta, windowBytesMax: number) {
    this.#start = founding;
    this.#lastIndex = founding.index;
    this.#windowBytesMax = windowBytesMax;
  }

  /** See `LogStore.intent`. */
  get intent(): SnapshotMeta | undefined {
    return this.#intent;
  }

  /** See `LogStore.promises`. */
  get promises(): Uint8Array | undefined {
    return this.#promises;
  }

  /**
   * True if the node has already decided whether to found a group or join one. It is false for a log that was created
   * but never written to.
   */
  get isDecided(): boolean {
    return this.#isDecided || this.#hardState.term > 0 || this.#lastIndex > 0;
  }

  /** Applies the next record. `place` is its position. Returns a description of the problem, if there is one. */
  take(change: RecordedChange, place: RecordPlace): string | undefined {
    if (change.intent !== undefined) this.#intent = change.intent;
    if (change.promises !== undefined) this.#promises = change.promises;
    if (change.start !== undefined) {
      this.#moveStart(change.start.meta, change.start.entries === "drop");
      if (change.start.entries === "drop") this.#isDecided = true;
      if (change.start.meta.index >= (this.#intent?.index ?? 0)) this.#intent = undefined;
    }
    const problem = change.isRepair === true ? this.#fill(change.entries, place) : this.#append(change.entries, place);
    if (problem !== undefined) return problem;
    if (change.hardState !== undefined) this.#hardState = change.hardState;
    return undefined;
  }

  /**
   * Prepares the replay to continue with the first intact record after damaged records. Every entry that the damaged
   * records may have replaced is treated as missing. If those entries cannot be determined, the method returns the
   * reason.
   */
  resume(change: RecordedChange, outline: RecordOutline): string | undefined {
    if (change.hardState === undefined) return "the vote after the damage is unknown";
    if (change.start?.entries === "drop") return undefined;
    const base = (outline.firstIndex - 1) as LogIndex;
    const known = change.entries[0] ?? { index: base, term: outline.lastTerm };
    if (change.isRepair === true || known.term === 0) return "the end of the log after the damage is unknown";
    if (this.#lastIndex === 0) return "the beginning of the log is unknown";
    if (base < this.#start.index) return "the log ends before its start";
    const kept = this.#isSameLog(known) ? Math.min(this.#lastIndex, base) : this.#certainThrough(base);
    this.#cutFrom(kept + 1);
    this.#markMissingThrough(base, outline.lastTerm);
    return undefined;
  }

  /**
   * Whether the entries before and after the damage belong to the same log (Log Matching, §3.5). This is the case if
   * both sides share an entry, or if the first known entry after the damage has the same term as the last entry before
   * the damage.
   */
  #isSameLog(known: { readonly index: number; readonly term: number }): boolean {
    const shared = Math.min(known.index, this.#lastIndex) as LogIndex;
    return this.#termAt(shared) === known.term;
  }

  /**
   * Returns the index of the last committed entry up to `base`. The lost records cannot have replaced a committed
   * entry.
   */
  #certainThrough(base: number): number {
    return Math.max(this.#start.index, Math.min(this.#hardState.commit, this.#lastIndex, base));
  }

  #termAt(index: LogIndex): Term {
    if (index <= this.#start.index) return index === this.#start.index ? this.#start.term : unknownTerm;
    const term = runOf(this.#termRuns, index)?.term ?? unknownTerm;
    return term === unknownTerm && index === this.#lastIndex ? this.#lostTerm : term;
  }

  #markMissingThrough(through: LogIndex, lastTerm: number): void {
    const from = (this.#lastIndex + 1) as LogIndex;
    this.#lostTerm = lastTerm as Term;
    if (from > through) return;
    this.#missing = withAppended(this.#missing, { from, to: through });
    if (this.#termRuns.at(-1)?.term !== unknownTerm) this.#termRuns.push({ term: unknownTerm, firstIndex: from });
    this.#lastIndex = through;
    this.#window = [];
    this.#windowBytes = 0;
  }

  #append(entries: readonly Entry[], place: RecordPlace): string | undefined {
    const first = entries[0];
    const last = entries.at(-1);
    if (first === undefined || last === undefined) return undefined;
    if (first.index > this.#lastIndex + 1 && (this.map.lastIndex !== undefined || this.#missing.length > 0))
      return `entry ${first.index} does not follow the entry before it`;
    this.#cutFrom(first.index);
    this.map.append({ ...place, firstIndex: first.index, lastIndex: last.index });
    this.#lastIndex = last.index;
    extendRuns(this.#termRuns, entries);
    for (const entry of entries) this.#add(entry);
    this.#trimWindow(2 * this.#windowBytesMax);
    return undefined;
  }

  /** Adds the entries that are missing from the log, and ignores entries that it already has. */
  #fill(entries: readonly Entry[], place: RecordPlace): undefined {
    const first = entries[0];
    const last = entries.at(-1);
    if (first === undefined || last === undefined) return;
    for (const { from, to } of intersection(this.#missing, { from: first.index, to: last.index })) {
      this.map.fill({ ...place, firstIndex: from, lastIndex: to });
      const filled = entries.slice(from - first.index, to - first.index + 1);
      this.#termRuns = fillRuns(this.#termRuns, filled, this.#lastIndex);
      const found = filled.filter((entry) => entry.payload.kind === "configuration");
      this.#configurations = [...this.#configurations, ...found].sort((left, right) => left.index - right.index);
    }
    this.#missing = without(this.#missing, { from: first.index, to: last.index });
  }

  /** Returns the state with which the core starts, or a description of what is wrong with the log. */
  finish(): LogBoot | string {
    const firstIndex = Math.min(this.map.firstIndex ?? Infinity, this.#missing[0]?.from ?? Infinity);
    if (Number.isFinite(firstIndex) && firstIndex > this.#start.index + 1) {
      return `the log begins at entry ${firstIndex}, but the entries after ${this.#start.index} are needed`;
    }
    this.#moveStart(this.#start, false);
    this.#trimWindow(this.#windowBytesMax);
    const lastIndex = this.#lastIndex;
    const missing = { ranges: this.#missing, lastTerm: this.#lostTerm };
    return {
      hardState: { ...this.#hardState, commit: Math.min(this.#hardState.commit, lastIndex) as LogIndex },
      logStart: this.#start,
      termRuns: this.#termRuns,
      lastIndex,
      configurationEntries: this.#configurations,
      window: this.#window.slice(),
      ...(this.#missing.length === 0 ? {} : { missing }),
    };
  }

  #moveStart(meta: SnapshotMeta, isDroppingEntries: boolean): void {
    this.#start = meta;
    if (isDroppingEntries) {
      this.#cutFrom(0);
      this.#lastIndex = meta.index;
    }
    this.#lastIndex = Math.max(this.#lastIndex, meta.index) as LogIndex;
    this.map.cutThrough(meta.index);
    this.#missing = without(this.#missing, { from: 0, to: meta.index });
    this.#configurations = this.#configurations.filter((entry) => entry.index > meta.index);
    this.#window = this.#window.filter((entry) => entry.index > meta.index);
    this.#windowBytes = sumOf(this.#window, entryBytes);
    const first = meta.index + 1;
    const later = this.#termRuns.filter((run) => run.firstIndex > first);
    const atStart = this.#termRuns.findLast((run) => run.firstIndex <= first);
    const hasEntries = this.#lastIndex >= first;
    this.#termRuns =
      atStart === undefined || !hasEntries ? later : [{ term: atStart.term, firstIndex: first as LogIndex }, ...later];
  }

  #cutFrom(index: number): void {
    this.map.cutFrom(index);
    this.#missing = without(this.#missing, { from: index, to: Number.MAX_SAFE_INTEGER });
    this.#lastIndex = Math.min(this.#lastIndex, Math.max(index - 1, 0)) as LogIndex;
    truncateRuns(this.#termRuns, index as LogIndex);
    while ((this.#configurations.at(-1)?.index ?? -1) >= index) this.#configurations.pop();
    for (let last = this.#window.at(-1); last !== undefined && last.index >= index; last = this.#window.at(-1)) {
      this.#windowBytes -= entryBytes(last);
      this.#window.pop();
    }
  }

  #add(entry: Entry): void {
    if (entry.payload.kind === "configuration") this.#configurations.push(entry);
    this.#window.push(entry);
    this.#windowBytes += entryBytes(entry);
  }

  /** Shrinks the window to its limit if it exceeds `thresholdBytes`. A higher threshold avoids frequent copying. */
  #trimWindow(thresholdBytes: number): void {
    if (this.#windowBytes <= thresholdBytes) return;
    let drop = 0;
    while (this.#windowBytes > this.#windowBytesMax) {
      const entry = this.#window[drop++];
      if (entry === undefined) break;
      this.#windowBytes -= entryBytes(entry);
    }
    this.#window = this.#window.slice(drop);
  }
}
