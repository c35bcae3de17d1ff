import type { Entry } from "@holdfast/proto/model/v1/model";
import { entryAfter } from "./entry-after.ts";
import { pageEntriesMax, type ListedEntry } from "./listed-entry.ts";
import type { Requester } from "./requester.ts";

/** A caller's trash. The methods throw the same errors as `FileSystem`. */
export class Trash {
  readonly #requester: Requester;

  constructor(requester: Requester) {
    this.#requester = requester;
  }

  /**
   * Yields the content of a trashed folder page by page. Without `folderId`, it lists the trash itself.
   * `folderPath` is empty if an entry's original folder no longer exists.
   */
  async *list(folderId: bigint | undefined): AsyncGenerator<readonly ListedEntry[]> {
    let cursor: Uint8Array = new Uint8Array(0);
    do {
      const page = await this.#requester.query("listTrash", {
        folderId: folderId ?? 0n,
        cursor,
        limit: pageEntriesMax,
      });
      yield page.entries.map((entry, position) => ({ entry, folderPath: page.origins[position]?.path ?? "" }));
      ({ cursor } = page);
    } while (cursor.length > 0);
  }

  /** Restores an entry from the trash to its former path. If its name is in use there, a number is added. */
  async restore(entryId: bigint): Promise<Entry> {
    return entryAfter(await this.#requester.execute("restoreEntry", { entryId }));
  }

  /** Permanently deletes everything in the caller's own trash. */
  async empty(): Promise<void> {
    await this.#requester.execute("emptyTrash", {});
  }
}
