import { HoldfastError } from "@holdfast/base";
import type { MoveEntryRequest } from "@holdfast/proto/drive/v1/drive";
import type { Entry } from "@holdfast/proto/model/v1/model";
import {
  entryAt,
  findEntry,
  folderAt,
  isFolder,
  joinPath,
  remoteEntry,
  remotePath,
  splitPath,
} from "../remote-path.ts";
import type { Session } from "../session.ts";
import { remoteText } from "../values.ts";

/** A source item of `mv` or `cp`, together with its target path and the request that moves or copies the item. */
export interface Placement {
  readonly source: string;
  readonly target: string;
  readonly entry: Entry;
  readonly request: Pick<MoveEntryRequest, "entryId" | "targetParentId" | "targetName">;
}

/** The arguments of `mv` and `cp`. */
export const placementArguments = {
  source: { value: remoteEntry, isRepeated: true, help: "files or folders" },
  target: { value: remoteText, help: "the target folder, or the new path of a single item" },
} as const;

/**
 * Yields the destination of each source. If the target is an existing folder, the sources go into it. Otherwise, the
 * target is the new path of the only source.
 */
export async function* placements(
  session: Session,
  { source: sources, target }: { readonly source: readonly string[]; readonly target: string },
): AsyncIterable<Placement> {
  const targetPath = remotePath(target);
  const existing = await findEntry(session, targetPath);
  const isInto = existing !== undefined && isFolder(existing);
  if (!isInto && (sources.length > 1 || target.endsWith("/")))
    throw new HoldfastError("notFound", `${targetPath} is not a folder. Nothing was changed.`);
  for (const source of sources) {
    const entry = await entryAt(session, source);
    const place = isInto ? { folder: targetPath, name: splitPath(source).name } : splitPath(targetPath);
    const targetParentId = isInto ? existing.entryId : (await folderAt(session, place.folder)).entryId;
    const request = { entryId: entry.entryId, targetParentId, targetName: place.name };
    yield { source, target: joinPath(place.folder, place.name), entry, request };
  }
}
