import { HoldfastError, must, shownPhotoTimeMs } from "@holdfast/base";
import { IndexState } from "@holdfast/proto/drive/v1/drive";
import type { Photo } from "@holdfast/proto/drive/v1/photos";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { entryAt, joinPath } from "./remote-path.ts";
import type { Session } from "./session.ts";
import { withRetries } from "./transfer/retry.ts";

/** When and how a photo was taken. */
export interface Taken {
  /** The time for `formatTime`. */
  readonly shownMs: number;
  /** The fields for `--json`. `takenAt` ends in "Z" only if the camera's local time is unknown. */
  readonly fields: {
    readonly takenAt: string;
    readonly camera: string | undefined;
    readonly pairedWith: string | undefined;
  };
}

/**
 * Lists the photos and videos at and below a path, most recently taken first, with a row for each half of a pair. Errors:
 * notFound, and precondition if the server has no search index.
 */
export async function photosAt(session: Session, path: string) {
  const folderId = path === "/" ? 0n : (await entryAt(session, path)).entryId;
  const photos: Photo[] = [];
  const states = new Set<IndexState>();
  for (let hasMore = true; hasMore;) {
    const last = photos.at(-1);
    const request = { folderId, limit: 500, afterTimeMs: last?.timeMs, afterId: last?.entry?.entryId ?? 0n };
    const page = await withRetries(() => session.photos.listPhotos(request));
    photos.push(...page.photos);
    states.add(page.indexState);
    ({ hasMore } = page);
  }
  if (states.has(IndexState.OFF))
    throw new HoldfastError("precondition", "Photos cannot be listed by date, because the search index is turned off.");
  return {
    rows: photos.flatMap(rowsOf).sort((one, other) => other.taken.shownMs - one.taken.shownMs),
    warning: warnings.find(([state]) => states.has(state))?.[1],
  };
}

const warnings = [
  [IndexState.FULL, "Some photos may be missing, because the search index is full."],
  [IndexState.FILLING, "Some photos may be missing, because they are still being indexed."],
] as const;

function rowsOf({ entry, pairedEntry, folderPath, timeMs, isUtc, camera }: Photo) {
  const takenAt = new Date(Number(timeMs)).toISOString().slice(0, 19) + (isUtc ? "Z" : "");
  const shownMs = shownPhotoTimeMs(Number(timeMs), isUtc);
  const rowOf = (half: Entry, other: Entry | undefined) => {
    const taken: Taken = {
      shownMs,
      fields: { takenAt, camera, pairedWith: other && joinPath(folderPath, other.name) },
    };
    return { path: joinPath(folderPath, half.name), entry: half, taken };
  };
  const first = rowOf(must(entry, "a photo has its entry"), pairedEntry);
  return pairedEntry === undefined ? [first] : [first, rowOf(pairedEntry, entry)];
}
