import { extractionLimits, parseNameEncoding } from "@holdfast/base";
import { readArchive, type ArchiveFile, type ArchiveItem } from "@holdfast/previews/archives";
import type { OpenFile } from "../fs/read-file.ts";
import type { Attempt } from "./deps.ts";
import { explainUnreadable } from "./failures.ts";

/** Handles one item. It returns false if the rest of the archive is not needed. */
type Visit = (item: ArchiveItem, position: number) => Promise<boolean>;

/** Returns the size to which the content of an archive may expand. */
export function expandedBytesMaxOf({ sizeBytes }: OpenFile): number {
  return Math.max(extractionLimits.expandedBytesMin, extractionLimits.expansionMax * sizeBytes);
}

/**
 * Reads an archive with the rights of the extraction's user, and visits its items in order. `onRead` receives the number
 * of the archive's bytes that were read. Throws the errors of `visit`, and a failure if the archive is unreadable.
 */
export async function visitItems(
  attempt: Attempt,
  file: OpenFile,
  visit: Visit,
  onRead?: (lengthBytes: number) => void,
): Promise<void> {
  const { itemsMax, windowBytesMax } = attempt.limits;
  const expandedBytesMax = expandedBytesMaxOf(file);
  const archive: ArchiveFile = {
    name: file.entry.name,
    sizeBytes: file.sizeBytes,
    nameEncoding: parseNameEncoding(attempt.order.nameEncoding ?? ""),
    async *read(range) {
      for await (const piece of file.read(range, attempt.scope())) {
        onRead?.(piece.length);
        // The archive reader may still need a piece that it has passed on, so it gets a view that cannot be released.
        yield piece.subarray();
      }
    },
  };
  let position = 0;
  let path: string | undefined;
  try {
    for await (const item of readArchive(archive, { itemsMax, expandedBytesMax, windowBytesMax })) {
      await attempt.yieldToOthers();
      path = item.path;
      if (!(await visit(item, position++))) return;
      path = undefined;
    }
  } catch (thrown) {
    throw explainUnreadable(thrown, { archive: archive.name, path, itemsMax, expandedBytesMax });
  }
}
