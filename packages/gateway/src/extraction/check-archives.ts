/** The first pass of an extraction, which reads all archives completely and writes nothing. */
import { extractionLimits, HoldfastError, isFileTime, keptModifiedAtMs, must, phrase, sumOf } from "@holdfast/base";
import { DecodeFailure, type ArchiveItem } from "@holdfast/previews/archives";
import { StreamHash } from "@holdfast/runtime/hashes";
import { PhotoListParser, type PhotoList } from "./core/icloud.ts";
import { isAppleDouble, isInMacFolder, leavesFolder, namesOf } from "./core/item-path.ts";
import { isJsonName, sidecarBytesMax, takenAtMsIn } from "./core/takeout.ts";
import type { Attempt } from "./deps.ts";
import {
  pathOutsideFolder,
  pathTooLong,
  tooManyItems,
  unsupportedCompression,
  unsupportedFeature,
} from "./failures.ts";
import { localTimeConverter } from "./local-time.ts";
import { expandedBytesMaxOf, visitItems } from "./stored-archive.ts";

/** An item of an archive that has been verified. */
export interface CheckedItem {
  readonly path: string;
  readonly kind: ArchiveItem["kind"] | "macMetadata";
  readonly sizeBytes: number;
  /** See `encodeFileTime`. It is 0 if it is unknown. */
  readonly modifiedAtMs: number;
  /** "local" means that the time zone was assumed, and "invalid" that the stored time could not be kept. */
  readonly timeKind: "exact" | "local" | "invalid";
  readonly nameEncoding: ArchiveItem["nameEncoding"];
  /** The SHA-256 of a file in hex. */
  sha256?: string;
  /** Set for a hard link, which is extracted as a copy of this earlier file. */
  readonly original?: CheckedItem;
  /** Set for a sidecar of Google Takeout. */
  readonly takenAtMs?: number | undefined;
  /** Set for a readable list of iCloud Photos. */
  readonly photoList?: PhotoList | undefined;
}

/** A version of an archive that has been verified. */
export interface CheckedArchive {
  readonly entryId: bigint;
  readonly versionId: bigint;
  /** All items, in the order in which they are read. */
  readonly items: readonly CheckedItem[];
}

/** Verifies the archives of an extraction. Throws if one is unreadable, exceeds a limit or has an unsafe path. */
export async function checkArchives(attempt: Attempt): Promise<readonly CheckedArchive[]> {
  const { order, status } = attempt;
  const toUtcMs = localTimeConverter(order.timeZone);
  const found = await Promise.all(order.archives.map(({ entryId }) => attempt.files().stat({ id: entryId })));
  const totalBytes = sumOf(found, ({ entry }) => Number(entry.sizeBytes));
  const onRead = (lengthBytes: number): void => {
    status.progress.fraction = Math.min(1, status.progress.fraction + lengthBytes / Math.max(1, totalBytes));
  };
  const archives: CheckedArchive[] = [];
  const lists = new PhotoListParser(attempt.limits.pathsLengthMax);
  let [itemCount, pathsLength] = [0, 0];
  for (const { entryId } of order.archives) {
    const file = await attempt.files().open({ id: entryId });
    const items: CheckedItem[] = [];
    const checker = new ContentChecker(attempt, lists);
    const links = new HardLinks(items);
    let expandedBytes = 0;
    const visit = async (item: ArchiveItem): Promise<boolean> => {
      const { path, sizeBytes, nameEncoding } = item;
      pathsLength += path.length;
      if (++itemCount > attempt.limits.itemsMax || pathsLength > attempt.limits.pathsLengthMax)
        throw tooManyItems(attempt.limits.itemsMax);
      if (path.length > extractionLimits.pathLengthMax) throw pathTooLong(file.entry.name);
      if (leavesFolder(path)) throw pathOutsideFolder(file.entry.name, path);
      const kind = isInMacFolder(path) ? "macMetadata" : item.kind;
      const original = kind === "link" ? links.originalOf(item) : undefined;
      const checked: CheckedItem =
        original === undefined
          ? { path, kind, sizeBytes, nameEncoding, ...timeOf(item, toUtcMs) }
          : { ...original, path, nameEncoding, original };
      // Hard links and the holes of sparse files take no space in the archive, so its reader does not count them.
      if (checked.kind === "file") expandedBytes += checked.sizeBytes;
      if (expandedBytes > expandedBytesMaxOf(file)) throw new DecodeFailure("tooLarge", "the files are too large");
      items.push(kind === "file" ? await checker.check(item, checked) : checked);
      return true;
    };
    try {
      await visitItems(attempt, file, visit, onRead);
      await checker.finish();
    } finally {
      checker.close();
    }
    for (const item of items) if (item.original !== undefined) item.sha256 = item.original.sha256 ?? "";
    requireReadableFile(file.entry.name, items);
    archives.push({ entryId, versionId: file.versionId, items });
  }
  return archives;
}

function timeOf(
  { modifiedAtMs, isLocalTime }: ArchiveItem,
  toUtcMs: (localMs: number) => number,
): Pick<CheckedItem, "modifiedAtMs" | "timeKind"> {
  if (modifiedAtMs === undefined || !isFileTime(modifiedAtMs)) return { modifiedAtMs: 0, timeKind: "invalid" };
  if (isLocalTime) return { modifiedAtMs: keptModifiedAtMs(toUtcMs(modifiedAtMs)), timeKind: "local" };
  return { modifiedAtMs: keptModifiedAtMs(modifiedAtMs), timeKind: "exact" };
}

/** Finds the files that the hard links of an archive refer to. Most archives have none, so it indexes files on demand. */
class HardLinks {
  readonly #items: readonly CheckedItem[];
  readonly #byPath = new Map<string, CheckedItem>();
  #indexedCount = 0;

  /** `items` grows while the archive is read. */
  constructor(items: readonly CheckedItem[]) {
    this.#items = items;
  }

  /** Returns undefined unless the item is a hard link to an earlier file of the same archive. */
  originalOf({ linkedPath }: ArchiveItem): CheckedItem | undefined {
    if (linkedPath === undefined) return undefined;
    for (const item of this.#items.slice(this.#indexedCount)) this.#byPath.set(namesOf(item.path).join("/"), item);
    this.#indexedCount = this.#items.length;
    const original = this.#byPath.get(namesOf(linkedPath).join("/"));
    return original?.kind === "file" ? original : undefined;
  }
}

/** Reads the files of an archive. Their hashes are computed in batches on another thread, while reading continues. */
class ContentChecker {
  readonly #attempt: Attempt;
  readonly #lists: PhotoListParser;
  readonly #hash: StreamHash;
  /** The files whose hashes have not arrived yet, oldest first. */
  readonly #unhashed: CheckedItem[] = [];

  constructor(attempt: Attempt, lists: PhotoListParser) {
    this.#lists = lists;
    this.#attempt = attempt;
    this.#hash = new StreamHash(attempt.startHash("sha256"), (digest) => {
      // `toHex` would build the string from pieces, which V8 keeps for as long as the string exists.
      must(this.#unhashed.shift(), "each digest belongs to a file").sha256 = Buffer.from(digest).toString("hex");
    });
  }

  /** Adds what a file's content says to its description. The result has its `sha256` once `finish` has resolved. */
  async check(item: ArchiveItem, described: CheckedItem): Promise<CheckedItem> {
    const isList = this.#lists.accepts(item.path, item.sizeBytes);
    const content = isList || item.sizeBytes <= sidecarBytesMax ? await item.wholeContent() : undefined;
    if (content !== undefined && isAppleDouble(item.path, content)) return { ...described, kind: "macMetadata" };
    if (content === undefined) await this.#addStream(item.content());
    else this.#hash.add(content);
    const checked = {
      ...described,
      takenAtMs: content && isJsonName(item.path) ? takenAtMsIn(content) : undefined,
      photoList: content && isList ? this.#lists.parse(content) : undefined,
    };
    this.#unhashed.push(checked);
    this.#hash.add("finish");
    if (this.#hash.isBehind) await this.#hash.catchUp();
    return checked;
  }

  finish(): Promise<void> {
    return this.#hash.flush();
  }

  close(): void {
    this.#hash.close();
  }

  async #addStream(content: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const piece of content) {
      this.#hash.add(piece);
      if (this.#hash.isBehind) await this.#hash.catchUp();
      await this.#attempt.yieldToOthers();
    }
  }
}

/** Refuses an archive from which only empty folders and files could be extracted, because the rest is unreadable. */
function requireReadableFile(archive: string, items: readonly CheckedItem[]): void {
  if (items.some(({ kind, sizeBytes }) => kind === "file" && sizeBytes > 0)) return;
  if (items.some(({ kind }) => kind === "encrypted"))
    throw new HoldfastError(
      "invalidArgument",
      phrase('"{archive}" is protected with a password. Extract it on your computer and upload the files.', {
        archive,
      }),
    );
  if (items.some(({ kind }) => kind === "sparse")) throw unsupportedFeature(archive, "sparse");
  if (items.some(({ kind }) => kind === "unsupported")) throw unsupportedCompression(archive);
}
