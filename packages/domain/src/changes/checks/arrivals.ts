/** Reads from a decision's events where entries arrive, for the rules that apply whichever command puts them there. */
import type { DomainEvent } from "../../kernel/events.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryKind, entryTable } from "../../tree/entries/entries.ts";

/** An entry, and the place that it has. */
export interface Arrival {
  readonly entryId: number;
  readonly parentId: number;
  readonly name: string;
  readonly isFolder: boolean;
}

/** Follows the events of one decision without applying them. */
export class Arrivals {
  readonly #tables: TableReader;
  readonly #placed = new Map<number, Arrival>();

  constructor(tables: TableReader) {
    this.#tables = tables;
  }

  /** Notes the next event. Returns the new place of the entry that it creates, moves or restores, if any. */
  note(event: DomainEvent): Arrival | undefined {
    const arrival = this.#arrivalOf(event);
    if (arrival !== undefined) this.#placed.set(arrival.entryId, arrival);
    return arrival;
  }

  /** Returns an entry's place after the events so far. The parent of a root folder or a trashed entry is 0. */
  placeOf(entryId: number): Arrival | undefined {
    const placed = this.#placed.get(entryId);
    const entry = placed === undefined ? this.#tables.get(entryTable, [entryId]) : undefined;
    if (entry === undefined) return placed;
    const parentId = entry.hiddenKey === undefined ? entry.parentId : 0;
    return { entryId, parentId, name: entry.name, isFolder: entry.kind === entryKind.folder };
  }

  /** Yields an arrival, and then the folders above it, nearest first. */
  *lineageOf(arrival: Arrival): Generator<Arrival> {
    for (let place: Arrival | undefined = arrival; place !== undefined;) {
      yield place;
      place = place.parentId === 0 ? undefined : this.placeOf(place.parentId);
    }
  }

  #arrivalOf(event: DomainEvent): Arrival | undefined {
    if (event.kind === "folderCreated" || event.kind === "fileCreated") {
      const { entryId, parentId, name } = event;
      return { entryId, parentId, name, isFolder: event.kind === "folderCreated" };
    }
    const isMove = event.kind === "entryMoved" || event.kind === "entryRestored" || event.kind === "entryTransferred";
    if (!isMove && event.kind !== "fileRevealed") return undefined;
    const former = this.placeOf(event.entryId);
    return former && { ...former, parentId: event.targetParentId, name: isMove ? event.targetName : former.name };
  }
}
