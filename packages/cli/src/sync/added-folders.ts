/** The folders that `sync add` has set up, and the one process that keeps all of them in sync. */
import { existsSync, watch } from "node:fs";
import path from "node:path";
import { backOffMs, HoldfastError, ignoreHoldfastError, minuteMs, secondMs } from "@holdfast/base";
import { stateFolderName } from "@holdfast/sync";
import { toHoldfastError } from "../call-errors.ts";
import type { CommandContext } from "../command.ts";
import { addedFoldersName, loadAddedFolders, loadSyncProfile, requireProfileFolder } from "../profile.ts";
import { openSession } from "../session.ts";
import { pause } from "../transfer/retry.ts";
import { DeviceReporter } from "./device-report.ts";
import { describeMissingFolder } from "./status-file.ts";
import { lockProcess } from "./stored-state.ts";
import { SyncedFolder, type SyncedFolderOptions } from "./synced-folder.ts";

/** An error that remains, such as a revoked password, is tried again less and less often. */
const retryPauses = { minMs: 5 * secondMs, maxMs: 10 * minuteMs };

/**
 * Syncs all added folders, and starts again whenever the list changes. Returns once the list is empty. Errors: locked
 * if another process does this already, and cancelled.
 */
export async function syncAddedFolders(context: CommandContext): Promise<void> {
  const profileFolder = await requireProfileFolder();
  using _lock = lockProcess(path.join(profileFolder, "sync.lock"));
  for (;;) {
    const listChanged = new AbortController();
    const watcher = watch(profileFolder, (_event, name) => name === addedFoldersName && listChanged.abort());
    using cleanup = new DisposableStack();
    cleanup.defer(() => watcher.close());
    const folders = await loadAddedFolders();
    if (folders.length === 0) return;
    const signal = AbortSignal.any([context.signal, listChanged.signal]);
    const running: Promise<void>[] = [];
    for (const [server, own] of Map.groupBy(folders, (folder) => folder.server)) {
      const session = await openSession(await loadSyncProfile(server));
      const shared = {
        session,
        reporter: cleanup.use(new DeviceReporter(session.devices)),
        sharesOutput: folders.length > 1,
      };
      for (const { root, remotePath, remoteId, excluded } of own)
        running.push(
          keepSyncing({ ...shared, root, remotePath, remoteId: BigInt(remoteId), excluded }, { ...context, signal }),
        );
    }
    await Promise.all(running);
    if (context.signal.aborted) throw new HoldfastError("cancelled", "Interrupted.");
  }
}

/** Returns when the signal is aborted. No error of one folder may stop the others. */
async function keepSyncing(options: SyncedFolderOptions, context: CommandContext): Promise<void> {
  const [{ root, reporter }, { output, signal }] = [options, context];
  let lastMessage = "";
  for (let failureCount = 0; !signal.aborted; failureCount++) {
    const startedAtMs = performance.now();
    // Without this check, the files of an unplugged disk would be downloaded into its empty mount point.
    const isPresent = existsSync(path.join(root, stateFolderName));
    try {
      if (!isPresent) throw new HoldfastError("notFound", describeMissingFolder(root));
      using synced = new SyncedFolder(options, context);
      await synced.syncContinuously();
    } catch (thrown) {
      if (signal.aborted) return;
      const error = toHoldfastError(thrown);
      reporter.note(root, { isUpToDate: false, stuck: [], conflicts: [], held: [], error });
      if (error.message !== lastMessage) output.note(`${root}: ${error.message}`);
      lastMessage = error.message;
    }
    if (!isPresent || performance.now() - startedAtMs > retryPauses.maxMs) failureCount = 0;
    await pause(backOffMs(retryPauses, failureCount, Math.random()), signal).catch(ignoreHoldfastError);
  }
}
