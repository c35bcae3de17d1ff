/** The first pass of an extraction, which reads all archives completely and writes nothing. */
import { hash } from "node:crypto";
import { extractionLimits, HoldfastError, joinBytes, keptModifiedAtMs, phrase, sumOf, toHex } from "@holdfast/base";
import type { ArchiveItem } from "@holdfast/previews/archives";
import { StreamHash } from "@holdfast/runtime/hashes";
import { collect } from "../fs/incoming-bytes.ts";
import { isAppleDouble, isInMacFolder, leavesFolder } from "./core/item-path.ts";
import { isJsonName, sidecarBytesMax, takenAtMsIn } from "./core/takeout.ts";
import type { Attempt } from "./deps.ts";
import { pathOutsideFolder, tooManyItems } from "./failures.ts";
import { localTimeConverter } from "./local-time.ts";
import { visitItems } from "./stored-archive.ts";

/** An item of an archive that has been verified. */
export interface CheckedItem {
  readonly path: string;
  readonly kind: ArchiveItem["kind"] | "macMetadata";
  readonly sizeBytes: number;
  /** In ms since 1970, or 0 if it is unknown. */
  readonly modifiedAtMs: number;
  /** The SHA-256 of a file in hex. */
  readonly sha256?: string;
  /** Set for a sidecar of Google Takeout. */
  readonly takenAtMs?: number | undefined;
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
  let [itemCount, pathsLength] = [0, 0];
  for (const { entryId } of order.archives) {
    const file = await attempt.files().open({ id: entryId });
    const items: CheckedItem[] = [];
    const visit = async (item: ArchiveItem): Promise<boolean> => {
      const { path, sizeBytes, modifiedAtMs: storedMs } = item;
      pathsLength += path.length;
      if (++itemCount > extractionLimits.itemsMax || pathsLength > extractionLimits.pathsLengthMax)
        throw tooManyItems();
      if (leavesFolder(path)) throw pathOutsideFolder(file.entry.name, path);
      const kind = isInMacFolder(path) ? "macMetadata" : item.kind;
      const modifiedAtMs =
        storedMs === undefined ? 0 : keptModifiedAtMs(item.isLocalTime ? toUtcMs(storedMs) : storedMs);
      items.push({ path, kind, sizeBytes, modifiedAtMs, ...(kind === "file" && (await examine(attempt, item))) });
      return true;
    };
    await visitItems(attempt, file, visit, onRead);
    requireReadableFile(file.entry.name, items);
    archives.push({ entryId, versionId: file.versionId, items });
  }
  return archives;
}

async function examine(attempt: Attempt, item: ArchiveItem): Promise<Partial<CheckedItem>> {
  if (item.sizeBytes > sidecarBytesMax) return { sha256: await sha256HexOf(attempt, item.content()) };
  const content = joinBytes(await collect(item.content()));
  if (isAppleDouble(item.path, content)) return { kind: "macMetadata" };
  return { sha256: hash("sha256", content), takenAtMs: isJsonName(item.path) ? takenAtMsIn(content) : undefined };
}

/** Returns the SHA-256 of a stream in hex. A long stream is hashed on another thread. */
export async function sha256HexOf(attempt: Attempt, content: AsyncIterable<Uint8Array>): Promise<string> {
  const sha256 = new StreamHash(attempt.startHash("sha256"));
  try {
    for await (const piece of content) {
      sha256.add(piece);
      if (sha256.isBehind) await sha256.catchUp();
      await attempt.yieldToOthers();
    }
    return toHex(await sha256.digest());
  } finally {
    sha256.close();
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
  if (items.some(({ kind }) => kind === "unsupported"))
    throw new HoldfastError(
      "invalidArgument",
      phrase(
        '"{archive}" uses a compression method that is not supported. Extract it on your computer and upload the files.',
        { archive },
      ),
    );
}
