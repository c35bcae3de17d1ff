import { ClientTree, ignoreHoldfastError, type ClientId } from "@holdfast/base";
import type { ListFolderResponse } from "@holdfast/proto/master/v1/entries";
import type { Clock, KeyValueSnapshot, KeyValueStore, Timer, Timers } from "@holdfast/runtime";

/** An open snapshot costs memory for every row that is written meanwhile, so their number and lifetime are limited. */
const snapshotsMax = 32;
const idleMsMax = 20_000;
const lifetimeMsMax = 120_000;

interface Open {
  readonly snapshot: KeyValueSnapshot;
  readonly endsAtMs: number;
}

export interface ListingSnapshotsOptions {
  readonly store: Pick<KeyValueStore, "snapshot">;
  readonly clock: Clock;
  readonly timers: Pick<Timers, "after">;
}

/**
 * Keeps the snapshots of listings between their pages. Losing one is harmless: the next page comes from a new one, and the
 * gateway sees by its index and the folder's ETag whether the pages belong together. When there are too many,
 * the client that has the most loses its oldest.
 */
export class ListingSnapshots {
  readonly #options: ListingSnapshotsOptions;
  /** The snapshots that wait for a request, by id. A snapshot is removed while a page is read from it. */
  readonly #waiting = new Map<bigint, Open & { readonly timer: Timer }>();
  readonly #idsByClient = new ClientTree<bigint>();
  #lastId: bigint;

  constructor(options: ListingSnapshotsOptions) {
    this.#options = options;
    // Ids start from the time, so that those of another master or of an earlier start are unlikely to match one here.
    this.#lastId = BigInt(Math.floor(options.clock.wallMs())) * 1000n;
  }

  /** Reads a page from the snapshot with this id, or else from a new one. If more pages follow, it names the snapshot. */
  async read(
    client: ClientId,
    snapshotId: bigint | undefined,
    readPage: (snapshot: KeyValueSnapshot) => Promise<ListFolderResponse>,
  ): Promise<ListFolderResponse> {
    const { store, clock } = this.#options;
    const open = this.#take(snapshotId) ?? {
      snapshot: await store.snapshot(),
      endsAtMs: clock.monotonicMs() + lifetimeMsMax,
    };
    let page: ListFolderResponse | undefined;
    try {
      page = await readPage(open.snapshot);
      if (page.cursor.length > 0) page.snapshotId = this.#keep(client, open);
      return page;
    } finally {
      if (page?.snapshotId === undefined) await open.snapshot.close();
    }
  }

  /** Closes all snapshots that wait for a request. */
  stop(): void {
    for (const id of this.#waiting.keys()) this.#drop(id);
  }

  #keep(client: ClientId, open: Open): bigint {
    const { clock, timers } = this.#options;
    if (this.#waiting.size === snapshotsMax) this.#drop(this.#idsByClient.itemsOfLargest().values().next().value);
    this.#lastId += 1n;
    const id = this.#lastId;
    const leftMs = Math.max(0, Math.min(idleMsMax, open.endsAtMs - clock.monotonicMs()));
    this.#waiting.set(id, { ...open, timer: timers.after(leftMs, () => this.#drop(id)) });
    this.#idsByClient.set(id, client);
    return id;
  }

  #take(id = 0n): Open | undefined {
    const open = this.#waiting.get(id);
    open?.timer.cancel();
    this.#waiting.delete(id);
    this.#idsByClient.delete(id);
    return open;
  }

  /** Closes a snapshot. That fails only if the store has been closed, which also closes its snapshots. */
  #drop(id: bigint | undefined): void {
    this.#take(id)?.snapshot.close().catch(ignoreHoldfastError);
  }
}
