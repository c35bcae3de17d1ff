import { ClientTree, ignoreHoldfastError, type ClientId } from "@holdfast/base";
import type { ListFolderResponse } from "@holdfast/proto/master/v1/entries";
import type { Clock, KeyValueSnapshot, KeyValueStore, Timer, Timers } from "@holdfast/runtime";

/**
 * Each open snapshot uses memory for every row that is written while it is open, so the number and lifetime of
 * snapshots are limited.
 */
const snapshotsMax = 32;
const idleMsMax = 20_000;
const lifetimeMsMax = 120_000;

interface OpenSnapshot {
  readonly snapshot: KeyValueSnapshot;
  readonly endsAtMs: number;
}

export interface ListingSnapshotsOptions {
  readonly store: Pick<KeyValueStore, "snapshot">;
  readonly clock: Clock;
  readonly timers: Pick<Timers, "after">;
}

/**
 * Keeps a listing's snapshot open from one page to the next. Losing a snapshot is harmless: the next page is read from
 * a new snapshot, and the gateway uses the log index and the folder's ETag to check that the pages are consistent. If
 * too many snapshots are open, the client with the most snapshots loses its oldest one.
 */
export class ListingSnapshots {
  readonly #options: ListingSnapshotsOptions;
  /**
   * The snapshots that are waiting for the next request, by id. A snapshot is removed from this map while a page is
   * being read from it.
   */
  readonly #waiting = new Map<bigint, OpenSnapshot & { readonly timer: Timer }>();
  readonly #idsByClient = new ClientTree<bigint>();
  #lastId: bigint;

  constructor(options: ListingSnapshotsOptions) {
    this.#options = options;
    // Snapshot ids start at the current time, so that they are unlikely to collide with ids that another master issued,
    // or that this master issued before a restart.
    this.#lastId = BigInt(Math.floor(options.clock.wallMs())) * 1000n;
  }

  /**
   * Reads a page from the snapshot with this id, or from a new snapshot if there is none. If more pages follow, the
   * response includes the id of the snapshot.
   */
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

  /** Whether the snapshot with this id is waiting for the next request. */
  has(snapshotId: bigint | undefined): boolean {
    return snapshotId !== undefined && this.#waiting.has(snapshotId);
  }

  /** Closes all snapshots that are waiting for a request. */
  stop(): void {
    for (const id of this.#waiting.keys()) this.#drop(id);
  }

  #keep(client: ClientId, open: OpenSnapshot): bigint {
    const { clock, timers } = this.#options;
    if (this.#waiting.size === snapshotsMax) this.#drop(this.#idsByClient.itemsOfLargest().values().next().value);
    this.#lastId += 1n;
    const id = this.#lastId;
    const leftMs = Math.max(0, Math.min(idleMsMax, open.endsAtMs - clock.monotonicMs()));
    this.#waiting.set(id, { ...open, timer: timers.after(leftMs, () => this.#drop(id)) });
    this.#idsByClient.set(id, client);
    return id;
  }

  #take(id: bigint | undefined): OpenSnapshot | undefined {
    if (id === undefined) return undefined;
    const open = this.#waiting.get(id);
    open?.timer.cancel();
    this.#waiting.delete(id);
    this.#idsByClient.delete(id);
    return open;
  }

  /**
   * Closes a snapshot. Errors are ignored, because they occur only if the store has already been closed together with
   * its snapshots.
   */
  #drop(id: bigint | undefined): void {
    this.#take(id)?.snapshot.close().catch(ignoreHoldfastError);
  }
}
