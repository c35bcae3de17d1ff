import { Semaphore } from "@holdfast/runtime";
import type { RecoveryPosition } from "./list-records.ts";

/** A listing of more ids and changes is not held in memory. */
const listingRowsMax = 4000;
const kept = { bytesMax: 4 * 1024 * 1024, countMax: 256 };

/** The encrypted recovery records that lead from one position to the state of a snapshot. */
export interface Listing {
  readonly to: RecoveryPosition & { readonly needsFullListing: boolean };
  /** Can be read once. */
  readonly records: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

interface KeptListing {
  readonly to: RecoveryPosition;
  readonly records: readonly Uint8Array[];
  readonly sizeBytes: number;
}

/**
 * Every machine fetches the recovery records of the same changes. So a machine first gets the listings that were made for
 * others, as if it had asked when they did, and only what has happened since is read from the tables.
 */
export class RecentListings {
  /** By the position that they begin at, oldest first. */
  readonly #listings = new Map<string, KeptListing>();
  /** Two listings from one position would leave their machines at different ones, with nothing to share. */
  readonly #lock = new Semaphore(1);
  #sizeBytes = 0;

  /** Leads from a position to now. `list` does that from the tables, and is called once. Errors: its own. */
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
    const sizeBytes = records.reduce((sum, { length }) => sum + length, 0);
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

/** Only steps forward count, so that kept listings never form a circle. */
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
