import { sumOf } from "@holdfast/base";
import { Semaphore } from "@holdfast/runtime";
import type { RecoveryPosition } from "./list-records.ts";

/** A listing that covers more ids and changes than this is not cached. */
const listingRowsMax = 4000;
const kept = { bytesMax: 4 * 1024 * 1024, countMax: 256 };

/** The encrypted recovery records that describe all changes between a position and a snapshot of the tables. */
export interface Listing {
  readonly to: RecoveryPosition & { readonly needsFullListing: boolean };
  /** The records can be read only once. */
  readonly records: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

interface KeptListing {
  readonly to: RecoveryPosition;
  readonly records: readonly Uint8Array[];
  readonly sizeBytes: number;
}

/**
 * Caches recent listings of recovery records, because every machine fetches the same changes. A machine first receives
 * the listings that were already built for other machines, so only the changes since then have to be read from the
 * tables.
 */
export class RecentListings {
  /** The cached listings by their starting position, oldest first. */
  readonly #listings = new Map<string, KeptListing>();
  /**
   * Listings are created one at a time. Two concurrent listings from the same position would end at different
   * positions, and their machines could not share later listings.
   */
  readonly #lock = new Semaphore(1);
  #sizeBytes = 0;

  /**
   * Returns the listing of all changes since a position. `list` is called once, for the changes that are not cached,
   * and its errors are passed on.
   */
  after(position: RecoveryPosition, list: (from: RecoveryPosition) => Promise<Listing>): Promise<Listing> {
    return this.#lock.run(async () => {
      const known: Uint8Array[] = [];
      let from = position;
      for (let next = this.#listings.get(keyOf(from)); next !== undefined; next = this.#listings.get(keyOf(from))) {
        known.push(...next.records);
        from = next.to;
      }
      const { to, records } = await list(from);
      const rest = isShortStep(from, to) ? await this.#keep(from, { to, records }) : records;
      return { to, records: joined(known, rest) };
    });
  }

  async #keep(from: RecoveryPosition, { to, records: coming }: Listing): Promise<readonly Uint8Array[]> {
    const records: Uint8Array[] = [];
    for await (const record of coming) records.push(record);
    const sizeBytes = sumOf(records, ({ length }) => length);
    this.#listings.set(keyOf(from), { to, records, sizeBytes });
    this.#sizeBytes += sizeBytes;
    for (const [key, oldest] of this.#listings) {
      if (this.#sizeBytes <= kept.bytesMax && this.#listings.size <= kept.countMax) break;
      this.#listings.delete(key);
      this.#sizeBytes -= oldest.sizeBytes;
    }
    return records;
  }
}

/** Whether a listing is small enough to cache. It must also advance, so that cached listings never form a cycle. */
function isShortStep(from: RecoveryPosition, to: RecoveryPosition): boolean {
  if (from.changeNumber === undefined || to.changeNumber === undefined) return false;
  const rowCount = to.versionId - from.versionId + to.changeNumber - from.changeNumber;
  return rowCount > 0 && rowCount <= listingRowsMax;
}

function keyOf({ versionId, changeNumber }: RecoveryPosition): string {
  return `${versionId} ${changeNumber}`;
}

async function* joined(first: Listing["records"], second: Listing["records"]): AsyncGenerator<Uint8Array> {
  yield* first;
  yield* second;
}
