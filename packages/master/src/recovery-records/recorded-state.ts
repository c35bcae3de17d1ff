import { HoldfastError, toHex, type SuspensionReason } from "@holdfast/base";
import { ancestryTable, type LogPosition } from "@holdfast/domain/accounts";
import { idFloorCounter, newestFeatureLevel, readCounter } from "@holdfast/domain/kernel";
import { parseTableKey, readerOf, type Table, type TableReader } from "@holdfast/domain/store";
import { lastChangeNumber } from "@holdfast/domain/tree";
import type { Label, LabelledRow, ListingEnd } from "@holdfast/proto/machines/v1/machines";

/** The encoded key and value of a table row. */
export interface StoredRow {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** Returns the position of the last change in the tables. */
export function positionOf(tables: TableReader): LogPosition {
  return { idFloor: readCounter(tables, idFloorCounter), changeNumber: lastChangeNumber(tables) };
}

/**
 * Rebuilds the table rows that recovery records contain, such as accounts and shares (see `packages/domain/src/recorded-rows.ts`).
 * The rows reflect the last listing up to which no record is missing. Pass all recovery records to `add`, in order.
 */
export class RecordedState {
  /** A reader that sees only the recorded rows. */
  readonly tables: TableReader = readerOf({ get: (key) => this.#rows.get(toHex(key))?.value });
  /** The position that the rows reflect. It is undefined if the records contain no complete set of rows. */
  position: (LogPosition & { readonly atMs: number }) | undefined;

  readonly #rows = new Map<string, StoredRow>();
  #pending: LabelledRow[] = [];
  #isDamaged = false;
  #hasGap = false;

  /**
   * Adds the next recovery record. Pass undefined for a damaged record. Throws `invalidArgument` if the record comes
   * from a newer version.
   */
  add(record: Label | undefined): void {
    if (record === undefined) this.#isDamaged = true;
    else if (record.row !== undefined) this.#pending.push(record.row);
    else if (record.listingEnd !== undefined) this.#endListing(record.listingEnd);
  }

  #endListing({ idFloor, rows }: ListingEnd): void {
    if (rows !== undefined && rows.featureLevel > newestFeatureLevel)
      throw new HoldfastError(
        "invalidArgument",
        "A newer version of Holdfast wrote the recovery records. Restore with that version.",
      );
    const listed = this.#pending;
    this.#pending = [];
    const after = rows?.afterChangeNumber === undefined ? undefined : Number(rows.afterChangeNumber);
    this.#hasGap ||= rows?.rowCount !== listed.length || after !== this.position?.changeNumber;
    if (this.#hasGap || rows === undefined) return;
    for (const { key, value } of listed)
      if (value === undefined) this.#rows.delete(toHex(key));
      else this.#rows.set(toHex(key), { key, value });
    this.position = {
      idFloor: Number(idFloor),
      changeNumber: Number(rows.throughChangeNumber),
      atMs: Number(rows.atMs),
    };
  }

  /**
   * Whether the recorded rows include every change that is in the backup, so that they can replace the backup's rows.
   */
  continues(backup: TableReader): boolean {
    if (this.position === undefined) return false;
    const { idFloor, changeNumber } = positionOf(backup);
    const known = [this.position, ...(this.tables.get(ancestryTable, [])?.positions ?? [])];
    const isEmpty = readCounter(backup, "id:entry") === 0;
    return isEmpty || known.some((one) => one.idFloor === idFloor && one.changeNumber >= changeNumber);
  }

  /**
   * Returns the reason why revocations may be missing after this backup is restored, or undefined if the recovery
   * records show no such reason.
   */
  flawFor(backup: TableReader): SuspensionReason | undefined {
    if (this.#isDamaged) return "recordsDamaged";
    if (!this.continues(backup)) return "recordsMissing";
    return this.#hasGap || this.#pending.length > 0 ? "recordsDamaged" : undefined;
  }

  /** Yields the rows whose keys begin with a prefix. */
  *withPrefix(prefix: Uint8Array): Generator<StoredRow> {
    for (const row of this.#rows.values()) if (prefix.every((byte, at) => row.key[at] === byte)) yield row;
  }

  /** Yields each row of a table in both decoded and stored form. */
  *rowsOf<K extends readonly unknown[], V>(table: Table<K, V>): Generator<readonly [K, V, StoredRow]> {
    for (const row of this.withPrefix(Uint8Array.of(table.tag)))
      yield [parseTableKey(table, row.key), table.value.decode(row.value), row];
  }
}
