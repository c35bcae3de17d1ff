import { assert } from "@holdfast/base";
import type { ReadRange } from "../output.ts";
import type { LogIndex } from "../types.ts";
import { entryBytes, type Entry } from "./entries.ts";

/** The array is compacted when the number of unused slots at its start exceeds both this number and half its length. */
const unusedSlotsMax = 1024;

/** The newest entries of the log in memory, without gaps. Older ones are only in the log store. */
export class EntryWindow {
  /** Slots before `#head` are empty, so that the entries that were dropped can be freed. */
  #slots: (Entry | undefined)[] = [];
  #head = 0;
  #bytes = 0;
  /** Index of the next entry if the window is empty. */
  #emptyNext: LogIndex;

  constructor(entries: readonly Entry[], nextWhenEmpty: LogIndex) {
    this.#emptyNext = entries[0]?.index ?? nextWhenEmpty;
    for (const entry of entries) this.push(entry);
  }

  /** Index of the first entry, or of the next one if the window is empty. */
  get firstIndex(): LogIndex {
    return this.#slots[this.#head]?.index ?? this.#emptyNext;
  }

  /** Index after the last entry. */
  get nextIndex(): LogIndex {
    return (this.firstIndex + this.count) as LogIndex;
  }

  get count(): number {
    return this.#slots.length - this.#head;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Returns an entry, or undefined if it is not in the window. */
  at(index: LogIndex): Entry | undefined {
    if (index < this.firstIndex) return undefined;
    return this.#slots[this.#head + index - this.firstIndex];
  }

  /** Appends an entry, which must follow the last one. */
  push(entry: Entry): void {
    assert(entry.index === this.nextIndex, "the window grows without gaps");
    this.#slots.push(entry);
    this.#bytes += entryBytes(entry);
  }

  /**
   * Returns the entries from `fromIndex` to `toIndex`, up to `bytesMax` in size. The first entry is returned even if it
   * is larger. Returns undefined if `fromIndex` is before the window, and an empty list if it is after the window.
   */
  read(range: ReadRange): Entry[] | undefined {
    if (range.fromIndex < this.firstIndex) return undefined;
    const entries: Entry[] = [];
    let bytes = 0;
    for (let index = range.fromIndex; index <= range.toIndex; index++) {
      const entry = this.at(index);
      if (entry === undefined) break;
      if (Number.isFinite(range.bytesMax)) {
        bytes += entryBytes(entry);
        if (entries.length > 0 && bytes > range.bytesMax) break;
      }
      entries.push(entry);
    }
    return entries;
  }

  /** Removes all entries at or after `fromIndex`. If that index is before the window, the window becomes empty. */
  truncateFrom(fromIndex: LogIndex): void {
    assert(fromIndex <= this.nextIndex, "truncation leaves no gap");
    if (fromIndex === this.nextIndex) return;
    const keep = Math.max(0, fromIndex - this.firstIndex);
    const first = this.firstIndex;
    for (const entry of this.#slots.splice(this.#head + keep))
      if (entry !== undefined) this.#bytes -= entryBytes(entry);
    if (keep === 0) this.restart(Math.min(first, fromIndex) as LogIndex);
  }

  /** Removes all entries; the next one will have `nextIndex`. */
  restart(nextIndex: LogIndex): void {
    this.#slots = [];
    this.#head = 0;
    this.#bytes = 0;
    this.#emptyNext = nextIndex;
  }

  /** Removes all entries up to `index`. */
  dropThrough(index: LogIndex): void {
    while (this.count > 0 && this.firstIndex <= index) this.#dropFirst();
    if (this.count === 0 && this.#emptyNext <= index) this.restart((index + 1) as LogIndex);
  }

  /**
   * Removes the oldest entries until the window holds at most `bytesMax` bytes. Entries after `droppableThrough` are
   * never removed.
   */
  shrink(bytesMax: number, droppableThrough: LogIndex): void {
    while (this.#bytes > bytesMax && this.count > 0 && this.firstIndex <= droppableThrough) this.#dropFirst();
  }

  #dropFirst(): void {
    const entry = this.#slots[this.#head];
    if (entry === undefined) return;
    this.#bytes -= entryBytes(entry);
    this.#slots[this.#head++] = undefined;
    this.#emptyNext = (entry.index + 1) as LogIndex;
    if (this.#head > unusedSlotsMax && this.#head * 2 > this.#slots.length) {
      this.#slots = this.#slots.slice(this.#head);
      this.#head = 0;
    }
  }

  clone(): EntryWindow {
    const copy = new EntryWindow([], this.#emptyNext);
    copy.#slots = this.#slots.slice(this.#head);
    copy.#bytes = this.#bytes;
    return copy;
  }

  /** All entries in the window. */
  list(): readonly Entry[] {
    return this.#slots.filter((entry) => entry !== undefined);
  }
}
