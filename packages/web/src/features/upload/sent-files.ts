import { t } from "../../lib/i18n.ts";
import { showToast } from "../../ui/toast-store.ts";
import { loadSentFiles, type BatchLog } from "./saved-batches.ts";
import { join, type WalkChunk } from "./walk-drop.ts";

/**
 * Skips the files that an interrupted batch has already sent through a link, and records them as done in the new batch.
 */
export async function* withoutSent(
  chunks: AsyncIterable<WalkChunk> | Iterable<WalkChunk>,
  account: string,
  log: BatchLog,
): AsyncGenerator<WalkChunk> {
  const wasSent = await loadSentFiles(account);
  let sentCount = 0;
  for await (const { folders, files } of chunks) {
    const { sent = [], missing = [] } = Object.groupBy(files, ({ folderPath, file }) =>
      wasSent(join(folderPath, file.name), file) ? "sent" : "missing",
    );
    for (const { folderPath, file } of sent) log.done(join(folderPath, file.name), file);
    sentCount += sent.length;
    yield { folders, files: missing };
  }
  if (sentCount > 0)
    showToast(t("{count, plural, one {# file was} other {# files were}} already uploaded", { count: sentCount }));
}
