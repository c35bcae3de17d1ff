import { ignoringKinds } from "@holdfast/base";
import type { ListDeletedFoldersResponse, PlanSyncedDeletionResponse } from "@holdfast/proto/master/v1/desktop_sync";
import { validPath } from "./refs.ts";
import type { CommandFields, Requester } from "./requester.ts";

/** A cluster that is being upgraded from version 0.2.0 keeps no progress yet, and refuses all these calls. */
const ignoreOldCluster = ignoringKinds("precondition");

/** What the masters know about a desktop client's progress (ADR 157). The queries return undefined if they keep none. */
export class SyncProgress {
  readonly #requester: Requester;

  constructor(requester: Requester) {
    this.#requester = requester;
  }

  /** See `holdfast.events.v1.SyncProgressRecorded`. This counts as the one change of a `FileSystem`. */
  async record(progress: CommandFields<"recordSyncProgress">): Promise<void> {
    const { execute, caller } = this.#requester;
    await execute("recordSyncProgress", { ...progress, tokenSha256: caller.tokenSha256 }).catch(ignoreOldCluster);
  }

  /**
   * Returns the deleted folders in a folder that the client may still have. The path need not exist. See
   * `holdfast.master.v1.ListDeletedFoldersRequest`.
   */
  deletedFolders(
    path: string,
    pairingKey: number,
    syncedDepth: number,
  ): Promise<ListDeletedFoldersResponse | undefined> {
    const request = { path: validPath(path), pairingKey, syncedDepth };
    return this.#requester.query("listDeletedFolders", request).catch(ignoreOldCluster);
  }

  /** Returns the parts of a file or folder that the client has synced. Errors: notFound, denied. */
  syncedParts(
    path: string,
    run: { readonly runIndex: bigint; readonly listedFolderIds: bigint[]; readonly listedBuckets: number[] },
  ): Promise<PlanSyncedDeletionResponse | undefined> {
    return this.#requester.query("planSyncedDeletion", { path: validPath(path), ...run }).catch(ignoreOldCluster);
  }
}
