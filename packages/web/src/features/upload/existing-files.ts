import { activeLocks, isHoldfastError, safeInteger, toHex, unreadableReason } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { drive } from "../../lib/rpc.ts";
import type { Pictured } from "../../ui/thumbnail.tsx";
import { hashRanges } from "./range-hashes.ts";

export interface ExistingFile extends Pictured {
  readonly modifiedAtMs: number;
  /** The content is equal, so nothing needs to be uploaded. */
  readonly isSame: boolean;
  /** Its content is lost. It is never the same then, because an upload is the way to get it back. */
  readonly isLost: boolean;
  /** A program has locked it, or a folder above it with all that is below. */
  readonly isLocked: boolean;
  /** Others have access to it, and may be able to replace it too. */
  readonly isShared: boolean;
}

interface LocalFile {
  readonly file: File;
  readonly signal: AbortSignal;
}

/** Hashed before the next look for a difference. */
const rangesAtOnce = 4;

/** Compares a file with the stored one of its name. Undefined if there is none, or a folder. Errors: unavailable. */
export async function findExisting(
  place: { readonly parentId: number; readonly name: string },
  local: LocalFile,
): Promise<ExistingFile | undefined> {
  try {
    const { signal } = local;
    const folder = await drive.getEntry({ entryId: BigInt(place.parentId) }, { signal });
    const names = [...folder.ancestors, folder.entry, place]
      .map((one) => one?.name ?? "")
      .filter((name) => name !== "");
    const { entry } = await drive.getEntry({ path: `/${names.join("/")}` }, { signal });
    if (entry === undefined || entry.versionId === 0n || entry.parentId !== folder.entry?.entryId) return undefined;
    const isLost = unreadableReason(entry.unreadable) === "lost";
    return {
      id: safeInteger(entry.entryId),
      versionId: safeInteger(entry.versionId),
      name: entry.name,
      kind: "file",
      sizeBytes: safeInteger(entry.sizeBytes),
      modifiedAtMs: safeInteger(entry.modifiedAtMs),
      isSame: !isLost && (await hasSameBytes(entry, local)),
      isLost,
      isLocked: activeLocks(entry, [...folder.ancestors, folder.entry]).length > 0,
      isShared: [...folder.ancestors, folder.entry, entry].some((one) => one.isShared === true),
    };
  } catch (thrown) {
    if (isHoldfastError(thrown, "notFound")) return undefined;
    throw thrown;
  }
}

async function hasSameBytes({ entryId, versionId, sizeBytes }: Entry, { file, signal }: LocalFile): Promise<boolean> {
  if (Number(sizeBytes) !== file.size) return false;
  if (file.size === 0) return true;
  const { ranges } = await drive.getFileHashes({ entryId, versionId }, { signal });
  let endBytes = 0;
  for (let first = 0; first < ranges.length; first += rangesAtOnce) {
    const some = ranges.slice(first, first + rangesAtOnce);
    const placed = some.map(({ lengthBytes }) => ({
      offsetBytes: (endBytes += lengthBytes) - lengthBytes,
      lengthBytes,
    }));
    const hashes = await hashRanges(file, placed, signal);
    if (some.some(({ sha256 }, position) => toHex(sha256) !== hashes[position])) return false;
  }
  return endBytes === file.size;
}
