import { create } from "@bufbuild/protobuf";
import { HoldfastError, isHoldfastError, phrase } from "@holdfast/base";
import {
  ContentComparisonSchema,
  type ContentComparison,
  type ExecuteResponse,
} from "@holdfast/proto/master/v1/commands";
import { linkAbort } from "@holdfast/runtime";
import { RangeVerifier } from "@holdfast/runtime/hashes";
import type { FileSystemDeps } from "../deps.ts";
import type { CommandOptions } from "../ports.ts";
import { openFile } from "../read-file.ts";
import { onBehalfOf, type CommandFields, type CommandKind, type Matching, type Requester } from "../requester.ts";

/**
 * The time limit for comparing content. If the comparison takes longer, the content is treated as different and becomes
 * a new version. The limit is shorter than the 15 seconds that the web app waits for a copy or a restore.
 */
const comparisonMsMax = 12_000;
/** How often the gateway compares content for one command before it gives up because the file keeps changing. */
const questionsMax = 3;

/**
 * An empty comparison result. A gateway sends this value with a command to tell the masters that it can compare content
 * on request.
 */
const noAnswerYet = create(ContentComparisonSchema);

/**
 * Executes a command that sets a file's content: a commit, a copy or a restore. If the content is unchanged,
 * the masters create no new version. Errors: those of the command, and tooBusy if the file keeps changing.
 */
export function saveContent<K extends CommandKind, F extends CommandFields<K>>(
  deps: FileSystemDeps,
  requester: Requester,
  kind: K,
  fields: Matching<F, CommandFields<K>>,
): Promise<ExecuteResponse> {
  const command = requester.command<K, F>(kind, fields);
  return answerComparisons(deps, requester, (options) => deps.masters.execute(command, options));
}

/**
 * Like `saveContent`, but the caller supplies the function that sends the command. If the checksums do not show whether
 * the old and new content are equal, the masters ask the gateway to compare the bytes. The gateway then sends the
 * command again with the result.
 */
export async function answerComparisons(
  deps: FileSystemDeps,
  requester: Requester,
  send: (options: CommandOptions) => Promise<ExecuteResponse>,
): Promise<ExecuteResponse> {
  let comparison = noAnswerYet;
  for (let questionCount = 0; questionCount <= questionsMax; questionCount++) {
    const done = await send({ ...onBehalfOf(requester.caller, requester.scope), comparison });
    const question = done.outcome?.comparison;
    if (question === undefined) {
      if (done.outcome !== undefined && done.outcome.versionId !== 0n) deps.onStored(requester.caller, done.outcome);
      return done;
    }
    comparison = { ...question, isEqual: await isEqual(deps, requester, question) };
  }
  throw new HoldfastError(
    "tooBusy",
    phrase("The file is being changed by someone else. Nothing was stored. Try again in a moment."),
  );
}

async function isEqual(deps: FileSystemDeps, requester: Requester, question: ContentComparison): Promise<boolean> {
  const stop = linkAbort(requester.scope.signal);
  const timer = deps.timers.after(comparisonMsMax, () => stop.abort());
  const inner = requester.with({ signal: stop.signal });
  try {
    const file = await openFile(deps, inner, { entryId: question.entryId, versionId: question.versionId });
    const verifier = new RangeVerifier(question.pieces);
    for await (const bytes of file.readUnrecorded({ offsetBytes: 0, lengthBytes: file.sizeBytes }, inner.scope)) {
      verifier.update(bytes);
      if (verifier.hasMismatch) break;
    }
    return verifier.isMatch;
  } catch (thrown) {
    // If the existing version cannot be read, treat its content as different, so that the new bytes are stored.
    if (requester.scope.signal.aborted || !isHoldfastError(thrown)) throw thrown;
    return false;
  } finally {
    timer.cancel();
    stop.release();
  }
}
