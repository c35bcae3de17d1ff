import { safeInteger, toHex, unreadableReason } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { drive } from "../../lib/rpc.ts";
import type { Pictured } from "../../ui/thumbnail.tsx";
import type { UploadItem } from "./model/upload-item.ts";
import { hashRanges } from "./range-hashes.ts";

export interface ExistingFile extends Pictured {
  readonly modifiedAtMs: number;
  /** The content is equal, so nothing needs to be uploaded. */
  readonly isSame: boolean;
  /** Its content is lost. It is never the same then, because an upload is the way to get it back. */
  readonly isLost: boolean;
}

/** Larger files are not compared, because reading them would take longer than it saves. */
const comparedBytesMax = 200_000_000;
const pathOfFolder = new Map<number, Promise<string>>();

/** Finds the existing file with the same name. Undefined if it was deleted or is a folder. Errors: unavailable. */
export async function findExisting(
  item: UploadItem,
  context: { readonly parentId: number; readonly file: File },
): Promise<ExistingFile | undefined> {
  const folderPath = await pathOf(context.parentId);
  const path = [folderPath, item.folderPath, item.name].filter((part) => part !== "").join("/");
  const { entry } = await drive.getEntry({ path: `/${path}` });
  if (entry === undefined || entry.versionId === 0n) return undefined;
  const isLost = unreadableReason(entry.unreadable) === "lost";
  return {
    id: safeInteger(entry.entryId),
    versionId: safeInteger(entry.versionId),
    name: entry.name,
    kind: "file",
    sizeBytes: safeInteger(entry.sizeBytes),
    modifiedAtMs: safeInteger(entry.modifiedAtMs),
    isSame: !isLost && (await hasSameBytes(entry, context.file)),
    isLost,
  };
}

async function hasSameBytes(entry: Entry, file: File): Promise<boolean> {
  if (Number(entry.sizeBytes) !== file.size) return false;
  if (file.size === 0) return true;
  if (file.size > comparedBytesMax) return false;
  const { ranges } = await drive.getFileHashes({ entryId: entry.entryId, versionId: entry.versionId });
  let endBytes = 0;
  const placed = ranges.map(({ lengthBytes }) => ({
    offsetBytes: (endBytes += lengthBytes) - lengthBytes,
    lengthBytes,
  }));
  const hashes = await hashRanges(file, placed);
  return ranges.every(({ sha256 }, position) => toHex(sha256) === hashes[position]);
}

/** Returns a folder's path without leading and trailing slashes. Cached. */
function pathOf(folderId: number): Promise<string> {
  const known = pathOfFolder.get(folderId);
  if (known !== undefined) return known;
  const asked = drive.getEntry({ entryId: BigInt(folderId) }).then(({ entry, ancestors }) =>
    [...ancestors, ...(entry === undefined ? [] : [entry])]
      .map((folder) => folder.name)
      .filter((name) => name !== "")
      .join("/"),
  );
  pathOfFolder.set(folderId, asked);
  asked.catch(() => pathOfFolder.delete(folderId));
  return asked;
}
