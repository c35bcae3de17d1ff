import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { CommandOf } from "../../kernel/commands.ts";
import { identifyObject } from "./object-conditions.ts";

/** Returns the part of a `RequestIdentity` that covers the destination of a file. */
export function identifyPlace(file: Omit<CommandOf<"commitFile" | "startUpload">, "kind">): readonly unknown[] {
  if (file.object !== undefined) return identifyObject(file.object);
  // `ifVersionId` is converted to a string, so that 0 ("any version") differs from having no condition.
  return [
    file.parentId,
    file.name,
    file.conflict || ConflictPolicy.FAIL,
    file.ifVersionId?.toString(),
    file.parentPath,
  ];
}

/**
 * Returns the part of a `RequestIdentity` that covers the content. It is the same for a direct commit and an upload in
 * parts.
 */
export function identifyContent(file: CommandOf<"commitFile" | "commitUpload">): readonly unknown[] {
  return [file.sizeBytes, file.sha256, file.clientChecksums];
}

/** Returns the `RequestIdentity` of a move or a copy. */
export function identifyMoveOrCopy(command: CommandOf<"moveEntry" | "copyEntry">): readonly unknown[] {
  const { entryId, targetParentId, targetName, conflict, path, targetParentPath, ifTag } = command;
  const isShallow = command.kind === "copyEntry" && command.isShallow;
  const conditions = [ifTag, command.ifVersionId?.toString(), command.overwrites, isShallow];
  return [entryId, targetParentId, targetName, conflict || ConflictPolicy.FAIL, path, targetParentPath, ...conditions];
}
