import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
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
 * parts. An S3 object without a SHA-256 is identified only by `identifyObjectContent`, because another attempt at the
 * same request may have computed the SHA-256.
 */
export function identifyContent(
  file: CommandOf<"commitFile" | "commitUpload">,
  object: CommandOf<"commitFile">["object"],
): readonly unknown[] | undefined {
  if (object !== undefined && file.sha256.length === 0) return undefined;
  return [file.sizeBytes, file.sha256, file.clientChecksums];
}

/** Returns the part of a `RequestIdentity` that covers the content of an S3 object, whose ETag is its MD5. */
export function identifyObjectContent(object: CommandOf<"commitFile">["object"]): readonly unknown[] | undefined {
  return object === undefined || object.etag === "" ? undefined : [object.etag];
}

/** Returns the `RequestIdentity` of a move or a copy. */
export function identifyMoveOrCopy(command: CommandOf<"moveEntry" | "copyEntry">): readonly unknown[] {
  const { entryId, targetParentId, targetName, conflict, path, targetParentPath, ifTag } = command;
  const isShallow = command.kind === "copyEntry" && command.isShallow;
  const conditions = [ifTag, command.ifVersionId?.toString(), command.overwrites, isShallow];
  return [entryId, targetParentId, targetName, conflict || ConflictPolicy.FAIL, path, targetParentPath, ...conditions];
}
