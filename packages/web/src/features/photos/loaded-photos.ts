/** The part of a timeline that has been loaded. It grows in both directions, and only visible photos are reloaded. */

/** A place in a timeline, in which the undated photos follow all others. See `holdfast.drive.v1.Photo`. */
export interface Position {
  readonly isUndated?: boolean;
  readonly timeMs: number;
  readonly id: number;
}

/** A tile of a timeline. Its entries are in the drive store. */
export interface Photo extends Position {
  /** The result of `shownPhotoTimeMs`. */
  readonly shownMs: number;
  /** The width divided by the height. */
  readonly aspect: number;
  readonly durationMs?: number | undefined;
  readonly pairedId?: number | undefined;
  readonly folderPath: string;
  /** The value of the change counter when the photo was requested. */
  readonly generation: number;
}

/** Consecutive photos in the server's order, newest first. */
export interface LoadedPhotos {
  readonly photos: readonly Photo[];
  readonly hasNewer: boolean;
  readonly hasOlder: boolean;
  /** The generation of the latest page. */
  readonly generation: number;
}

export interface PageRequest {
  readonly after?: Position | undefined;
  readonly isAscending?: boolean;
}

/** The answer to a `PageRequest`. */
export interface PhotoPage extends Pick<LoadedPhotos, "photos" | "generation"> {
  readonly hasMore: boolean;
}

/** Compares places so that the dated photos come first. */
export function datedFirst(one: Position, other: Position): number {
  return Number(one.isUndated === true) - Number(other.isUndated === true);
}

function newestFirst(one: Position, other: Position): number {
  return datedFirst(one, other) || other.timeMs - one.timeMs || other.id - one.id;
}

/** Replaces the photos in the range that a page covers. `loaded` is undefined for the first page. */
export function withPage(loaded: LoadedPhotos | undefined, request: PageRequest, page: PhotoPage): LoadedPhotos {
  const { after, isAscending = false } = request;
  const direction = isAscending ? -1 : 1;
  const last = page.hasMore ? page.photos.at(-1) : undefined;
  const ids = new Set(page.photos.flatMap(({ id, pairedId }) => [id, pairedId]));
  const others = loaded?.photos.filter(({ id }) => !ids.has(id)) ?? [];
  const before = others.filter((photo) => after !== undefined && direction * newestFirst(photo, after) <= 0);
  const beyond = others.filter((photo) => last !== undefined && direction * newestFirst(photo, last) > 0);
  const { hasNewer = true, hasOlder = true } = loaded ?? {};
  // Unseen photos can lie between the page and those beyond it, so the first of these is reloaded.
  const outdated = beyond.map((photo, at) => (at === 0 ? { ...photo, generation: -1 } : photo));
  return {
    photos: [...before, ...page.photos, ...outdated].sort(newestFirst),
    hasNewer: isAscending ? page.hasMore : hasNewer && after !== undefined,
    hasOlder: isAscending || beyond.length > 0 ? hasOlder : page.hasMore,
    generation: page.generation,
  };
}

/** Returns the page that is needed to show the photos with `nearIds` in their current state, if any. */
export function nextRequest(
  loaded: LoadedPhotos,
  nearIds: ReadonlySet<number>,
  generation: number,
): PageRequest | undefined {
  const { photos, hasNewer, hasOlder } = loaded;
  const [first, last] = [photos[0], photos.at(-1)];
  if (first === undefined || last === undefined) return hasNewer || loaded.generation < generation ? {} : undefined;
  // Nothing is near if all loaded photos have just been deleted.
  const isNear = ({ id }: Photo) => nearIds.size === 0 || nearIds.has(id);
  if (hasOlder && isNear(last)) return { after: last };
  if (hasNewer && isNear(first)) return { after: first, isAscending: true };
  const at = photos.findIndex((photo) => photo.generation < generation && isNear(photo));
  return at < 0 ? undefined : { after: photos[at - 1] };
}
