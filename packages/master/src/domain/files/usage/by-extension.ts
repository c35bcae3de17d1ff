import { must } from "@holdfast/base";
import type { Slices } from "../../kernel/feature.ts";
import { orderedCount, orderedPage, type OrderedSet } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import type { View } from "../tree/access.ts";
import { ownersOf } from "../tree/new-owners.ts";
import { largeFilesSet } from "../tree/usage.ts";

/** So many of the largest files count for themselves, and as many again stand for the rest. */
const sampleFiles = 1000;
/** Files read before other work gets a turn. */
const sliceFiles = 100;
const extensionsMax = 200;

interface UsageByExtension {
  /** Largest first. */
  readonly extensions: { readonly extension: string; readonly bytes: number }[];
  readonly isEstimate: boolean;
}

/**
 * The size of an account's large files outside the trash, by the ends of their names. It reads a limited sample of the
 * index by size, so nothing has to be counted when a file is stored (ADR 43).
 */
export function* usageByExtension(
  tables: TableReader,
  userId: number,
  view: View,
  sampleSize = sampleFiles,
): Slices<UsageByExtension> {
  const sums = new Map<string, number>();
  let isEstimate = false;
  let readCount = 0;
  for (const ownerId of ownersOf(tables, userId))
    for (const { entryId, weight } of sampleOf(tables, largeFilesSet(ownerId), sampleSize)) {
      if (++readCount % sliceFiles === 0) yield;
      isEstimate ||= weight > 1;
      const found = view.find(entryId);
      if (found?.ownerId !== userId) continue;
      const { entry } = found;
      const extension = /.\.([^.]{1,16})$/.exec(entry.name)?.[1]?.toLowerCase() ?? "";
      sums.set(extension, (sums.get(extension) ?? 0) + weight * entry.sizeBytes);
    }
  const extensions = Array.from(sums, ([extension, bytes]) => ({ extension, bytes }));
  return { extensions: extensions.sort((one, other) => other.bytes - one.bytes).slice(0, extensionsMax), isEstimate };
}

/** The first files of a set, then the middle one of each of `size` runs. The files of a run have about the same size. */
function* sampleOf(
  tables: TableReader,
  set: OrderedSet,
  size: number,
): Generator<{ readonly entryId: number; readonly weight: number }, void, undefined> {
  for (const key of orderedPage(tables, set, { offset: 0, limit: size })) yield { entryId: idAtEnd(key), weight: 1 };
  const count = orderedCount(tables, set);
  const runLength = Math.ceil((count - size) / size);
  for (let start = size; start < count; start += runLength) {
    const weight = Math.min(runLength, count - start);
    const [key] = orderedPage(tables, set, { offset: start + Math.floor(weight / 2), limit: 1 });
    yield { entryId: idAtEnd(must(key, "a set has as many keys as it counts")), weight };
  }
}
