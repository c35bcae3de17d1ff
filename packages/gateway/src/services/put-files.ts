import { create } from "@bufbuild/protobuf";
import type { HandlerContext } from "@connectrpc/connect";
import { HoldfastError, isHoldfastError } from "@holdfast/base";
import {
  PutFilesResponseSchema,
  type PutFilesRequest,
  type PutFilesResponse,
  type SmallFile,
} from "@holdfast/proto/drive/v1/drive";
import type { Drive } from "../drive/drive.ts";
import type { IncomingFile } from "../drive/file-commit.ts";
import { once } from "../drive/incoming-bytes.ts";
import { parseRequestId } from "../drive/request-id.ts";
import { errorDetailOf } from "./connect-errors.ts";
import { callerOf, scopeOf } from "./request-facts.ts";

const itemsMax = 256;

/** Handles `PutFiles`. Files and folders are written at the same time, so that they share chunks and log entries. */
export async function putFiles(
  drive: Drive,
  { files, folders }: PutFilesRequest,
  context: HandlerContext,
): Promise<PutFilesResponse> {
  const caller = callerOf(context);
  const call = scopeOf(context);
  const ids = [...files, ...folders].map(
    ({ requestId }, position) => parseRequestId(requestId) ?? `${call.requestId}-${position}`,
  );
  if (ids.length > itemsMax || new Set(ids).size < ids.length)
    throw new HoldfastError(
      "invalidArgument",
      `A request has at most ${itemsMax} files and folders, each with its own request id. Nothing was stored.`,
    );
  const scopeAt = (position: number) => ({ ...call, requestId: ids[position] ?? "" });
  const refusalOf = (error: unknown) => {
    if (!isHoldfastError(error)) throw error;
    return { error: errorDetailOf(error, call.requestId) };
  };
  const created = folders.map(({ parentId, name, keepExisting, modifiedAtMs }, position) =>
    drive
      .createFolder(caller, { parentId, name, keepExisting, modifiedAtMs }, scopeAt(files.length + position))
      .then((entry) => ({ entry }), refusalOf),
  );
  const stored = files.map((file, position) =>
    drive
      .writeFile(caller, incomingFileOf(file), scopeAt(position))
      .then(({ entryId, versionId, name }) => ({ entryId, versionId, name }), refusalOf),
  );
  const [folderResults, results] = await Promise.all([Promise.all(created), Promise.all(stored)]);
  return create(PutFilesResponseSchema, { results, folderResults });
}

function incomingFileOf({ parentId, name, conflict, modifiedAtMs, content, sha256 }: SmallFile): IncomingFile {
  return {
    parentId,
    name,
    conflict,
    modifiedAtMs,
    source: once(content),
    lengthBytes: content.length,
    sha256: sha256.length === 0 ? undefined : sha256,
  };
}
