import { createHash } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { equalBytes, HoldfastError, isHoldfastError } from "@holdfast/base";
import {
  ContentComparisonSchema,
  type ContentComparison,
  type ExecuteResponse,
  type HashedPiece,
} from "@holdfast/proto/master/v1/master";
import { linkAbort, type Timers } from "@holdfast/runtime";
import { onBehalfOf } from "./actor.ts";
import type { Caller, CommandOptions, RequestScope } from "./ports.ts";
import type { OpenFileForReading } from "./read-file.ts";

/**
 * Sends a command that gives a file content: a commit, a copy or a restore. The masters make no new version of equal
 * content. Where they can't tell by their checksums they ask instead, and get the command again with the answer. Errors:
 * those of `send`, and tooBusy if the file keeps changing.
 */
export type SaveContent = (
  caller: Caller,
  send: (options: CommandOptions) => Promise<ExecuteResponse>,
  scope: RequestScope,
) => Promise<ExecuteResponse>;

/** The page waits 15 s for a copy or a restore. After this time the content counts as different, and becomes a version. */
const comparisonMsMax = 12_000;
const questionsMax = 3;

/** Says that this gateway answers questions. */
const noAnswerYet = create(ContentComparisonSchema);

/** Implements `SaveContent`. */
export function createSaveContent(openFile: OpenFileForReading, timers: Timers): SaveContent {
  const isEqual = async (caller: Caller, question: ContentComparison, scope: RequestScope): Promise<boolean> => {
    const stop = linkAbort(scope.signal);
    const timer = timers.after(comparisonMsMax, () => stop.abort());
    const inner = { ...scope, signal: stop.signal };
    try {
      const file = await openFile(caller, { entryId: question.entryId, versionId: question.versionId }, inner);
      return await hasPieces(file.read({ offsetBytes: 0, lengthBytes: file.sizeBytes }, inner), question.pieces);
    } catch (thrown) {
      // A version that can't be read does not stand in for the new bytes.
      if (scope.signal.aborted || !isHoldfastError(thrown)) throw thrown;
      return false;
    } finally {
      timer.cancel();
      stop.release();
    }
  };
  return async (caller, send, scope) => {
    let comparison = noAnswerYet;
    for (let questionCount = 0; questionCount <= questionsMax; questionCount++) {
      const done = await send({ ...onBehalfOf(caller, scope), comparison });
      const question = done.outcome?.comparison;
      if (question === undefined) return done;
      comparison = { ...question, isEqual: await isEqual(caller, question, scope) };
    }
    throw new HoldfastError("tooBusy", "The file keeps changing. Nothing was stored; retry in a moment.");
  };
}

/** Whether a stream consists of exactly these pieces. Stops reading at the first that differs. */
async function hasPieces(source: AsyncIterable<Uint8Array>, pieces: readonly HashedPiece[]): Promise<boolean> {
  let position = 0;
  let hashedBytes = 0;
  let hash = createHash("sha256");
  for await (const bytes of source)
    for (let rest = bytes; rest.length > 0;) {
      const piece = pieces[position];
      if (piece === undefined) return false;
      const taken = rest.subarray(0, piece.lengthBytes - hashedBytes);
      hash.update(taken);
      hashedBytes += taken.length;
      rest = rest.subarray(taken.length);
      if (hashedBytes < piece.lengthBytes) continue;
      if (!equalBytes(hash.digest(), piece.sha256)) return false;
      [position, hashedBytes, hash] = [position + 1, 0, createHash("sha256")];
    }
  return position === pieces.length;
}
