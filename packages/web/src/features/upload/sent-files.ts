import { ignoreHoldfastError } from "@holdfast/base";
import { t } from "../../lib/i18n.ts";
import { showToast } from "../../ui/toast-store.ts";
import { hashRanges } from "./range-hashes.ts";
import { loadSentFiles, type BatchLog, type SavedBatch, type SentFile } from "./saved-batches.ts";
import { join, type WalkChunk } from "./walk-drop.ts";

/**
 * Skips the files that an interrupted batch has already sent through a link, and records them as done in the new batch.
 * Visitors cannot compare their files with the folder's contents, so a file that is sent again would be stored twice.
 * A file whose answer is missing is sent with its earlier request id.
 */
export async function* withoutSent(
  chunks: AsyncIterable<WalkChunk> | Iterable<WalkChunk>,
  interrupted: readonly SavedBatch[],
  log: BatchLog,
): AsyncGenerator<WalkChunk> {
  const sent = await loadSentFiles(interrupted);
  let sentCount = 0;
  for await (const { folders, files } of chunks) {
    const missing = [];
    for (const found of files) {
      const path = join(found.folderPath, found.file.name);
      const matches = await findMatches(found.file, sent.get(path) ?? []);
      const arrived = matches.find(({ requestId }) => requestId === undefined);
      if (arrived === undefined) missing.push({ ...found, requestId: matches[0]?.requestId });
      else log.done(path, arrived);
    }
    sentCount += files.length - missing.length;
    yield { folders, files: missing };
  }
  if (sentCount > 0)
    showToast(t("{count, plural, one {# file was} other {# files were}} already uploaded", { count: sentCount }));
}

/** Returns the candidates that have the same bytes as a file. Dates are ignored, because an iPhone changes them. */
async function findMatches(file: File, candidates: readonly SentFile[]): Promise<readonly SentFile[]> {
  const matches = [];
  for (const content of candidates.filter(({ sizeBytes }) => sizeBytes === file.size)) {
    const { partSizeBytes, sha256s } = content;
    const ranges = sha256s.map((_, part) => ({ offsetBytes: part * partSizeBytes, lengthBytes: partSizeBytes }));
    // If the file cannot be read, its upload reports that.
    const hashes = await hashRanges(file, ranges).catch(ignoreHoldfastError);
    if (hashes?.join() === sha256s.join()) matches.push(content);
  }
  return matches;
}
