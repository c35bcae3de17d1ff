import { elapsedMsAt } from "@holdfast/domain/cluster";
import { folderBytesOf, isApplyingClasses } from "@holdfast/domain/files";
import { usersTable } from "@holdfast/domain/kernel";
import { classedFolderIds, classNeedOf, locate, ownClassOf } from "@holdfast/domain/tree";
import { ListFolderClassesResponseSchema, type ListFolderClassesResponse } from "@holdfast/proto/fleet/v1/fleet";
import { messageOf } from "@holdfast/proto/plain";
import { pathOf } from "./files-at-risk.ts";
import type { FleetRead } from "./fleet-read.ts";

/** Lists the folders that have a class of their own, or that still keep a former class. */
export function listFolderClasses({ tables, nowMs }: Pick<FleetRead, "tables" | "nowMs">): ListFolderClassesResponse {
  const folders = classedFolderIds(tables).flatMap((entryId) => {
    const folder = locate(tables, entryId);
    const need = folder && classNeedOf(tables, folder);
    if (folder === undefined || need === undefined) return [];
    const owner = tables.get(usersTable, [folder.ownerId]);
    const isTeamFolder = owner?.isTeam === true;
    const isWaiting = need.inForce !== need.wanted;
    const isInherited = ownClassOf(tables, entryId) === undefined;
    if (isInherited && !isWaiting) return [];
    return {
      entryId,
      path: pathOf(tables, entryId) ?? "",
      owner: (isTeamFolder ? owner.name : owner?.email) ?? "",
      isTeamFolder,
      storageClass: need.wanted,
      isInherited,
      sizeBytes: folderBytesOf(tables, folder),
      formerClass: isWaiting ? need.inForce : "",
      weakensAtMs: isWaiting ? nowMs + Math.max(0, need.dueMs - elapsedMsAt(tables, nowMs)) : 0,
    };
  });
  folders.sort((one, other) => one.owner.localeCompare(other.owner, "en") || one.path.localeCompare(other.path, "en"));
  return messageOf(ListFolderClassesResponseSchema, { folders, isApplying: isApplyingClasses(tables) });
}
