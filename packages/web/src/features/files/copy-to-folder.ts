import { must } from "@holdfast/base";
import type { CopyToFolderRequest } from "@holdfast/proto/sharing/v1/sharing";
import { shares } from "../../lib/share-client.ts";
import { entryFromWire } from "./model/entry.ts";

/** Copies items into one folder, such as an album. There is no timeout, because large folders take a while. */
export async function copyToFolder(
  ids: readonly number[],
  place: Partial<Pick<CopyToFolderRequest, "parentPath" | "name" | "keepExisting" | "consent">>,
) {
  const { folder, copiedCount } = await shares.copyToFolder({ entryIds: ids.map(BigInt), ...place }, { timeoutMs: 0 });
  return { folder: entryFromWire(must(folder, "the response has the folder")), copiedCount };
}
