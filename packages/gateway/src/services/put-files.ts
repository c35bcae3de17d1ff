import { create } from "@bufbuild/protobuf";
import type { HandlerContext } from "@connectrpc/connect";
import { HoldfastError, isHoldfastError } from "@holdfast/base";
import { PutFilesResponseSchema, type PutFilesResponse, type SmallFile } from "@holdfast/proto/drive/v1/drive";
import type { Drive } from "../drive/drive.ts";
import { once } from "../drive/incoming-bytes.ts";
import { parseRequestId } from "../drive/request-id.ts";
import { errorDetailOf } from "./connect-errors.ts";
import { callerOf, scopeOf } from "./request-facts.ts";

const filesMax = 256;

/** Handles `PutFiles`. The files are written at the same time, so that they share chunks and log entries. */
export async function putFiles(
  drive: Drive,
  files: readonly SmallFile[],
  context: HandlerContext,
): Promise<PutFilesResponse> {
  const call = scopeOf(context);
  const ids = files.map(({ requestId }, position) => parseRequestId(requestId) ?? `${call.requestId}-${position}`);
  if (files.length > filesMax || new Set(ids).size < ids.length)
    throw new HoldfastError(
      "invalidArgument",
      `A request has at most ${filesMax} files, each with its own request id. Nothing was stored.`,
    );
  const results = files.map(async ({ parentId, name, conflict, modifiedAtMs, content, sha256 }, position) => {
    const file = {
      parentId,
      name,
      conflict,
      modifiedAtMs,
      source: once(content),
      lengthBytes: content.length,
      sha256: sha256.length === 0 ? undefined : sha256,
    };
    try {
      const stored = await drive.writeFile(callerOf(context), file, { ...call, requestId: ids[position] ?? "" });
      return { entryId: stored.entryId, versionId: stored.versionId, name: stored.name };
    } catch (error) {
      if (!isHoldfastError(error)) throw error;
      return { error: errorDetailOf(error, call.requestId) };
    }
  });
  return create(PutFilesResponseSchema, { results: await Promise.all(results) });
}
