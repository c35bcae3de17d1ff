import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { CommandOf } from "../../kernel/commands.ts";
import { identifyObject } from "./object-conditions.ts";

/** Where a file is to be stored, as an aspect of a `RequestIdentity`. */
export function identifyPlace(file: Omit<CommandOf<"commitFile" | "startUpload">, "kind">): readonly unknown[] {
  if (file.object !== undefined) return identifyObject(file.object);
  // As a text, because 0 ("any version") is not the same as no condition.
  return [
    file.parentId,
    file.name,
    file.conflict || ConflictPolicy.FAIL,
    file.ifVersionId?.toString(),
    file.parentPath,
  ];
}

/** What is to be stored. It is the same whether a file is committed at once or as an upload. */
export function identifyContent(file: CommandOf<"commitFile" | "commitUpload">): readonly unknown[] {
  return [file.sizeBytes, file.sha256, file.clientChecksums];
}

/** The identity of a move or a copy. */
export function identifyTransfer(command: CommandOf<"moveEntry" | "copyEntry">): readonly unknown[] {
  const { entryId, targetParentId, targetName, conflict, path, targetParentPath, ifTag } = command;
  const isShallow = command.kind === "copyEntry" && command.isShallow;
  const conditions = [ifTag, command.ifVersionId?.toString(), command.overwrites, isShallow];
  return [entryId, targetParentId, targetName, conflict || ConflictPolicy.FAIL, path, targetParentPath, ...conditions];
}
