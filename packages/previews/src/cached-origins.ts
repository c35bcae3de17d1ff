/** The file version from which a thumbnail or tags were created. */
export interface Origin {
  readonly ownerId: number;
  readonly entryId: number;
  readonly versionId: number;
}

/**
 * The thumbnails and tags that are cached on a gateway's disk. A cached item reveals something of a file's content, so
 * it must be deleted when the file is deleted.
 */
export interface CachedOrigins {
  /** Returns one origin for each cached item, including the items that earlier processes left on disk. */
  list(): Promise<Origin[]>;
  /**
   * Deletes the cached items for the given origins. Origins are compared by identity, so pass the objects that `list`
   * returned.
   */
  erase(origins: ReadonlySet<Origin>): Promise<void>;
  /** Called after an item was added. The item's file may have been deleted while the item was being created. */
  onAdded: ((origin: Origin) => void) | undefined;
}
