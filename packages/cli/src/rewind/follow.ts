/** Waits for a rewind to end, and reports its result. */
import { must } from "@holdfast/base";
import { RewindState, SkipReason, type Rewind, type RewindChange } from "@holdfast/proto/rewind/v1/model";
import type { CommandContext } from "../command.ts";
import { exitCodes, ExitSignal } from "../exit-code.ts";
import { awaitServerJob } from "../server-job.ts";
import type { Session } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";
import { changeDocument, changeLine, countsText, inexactWarning, rewindDocument } from "./report.ts";

/** A rewind that has ended, with the entries that it could not put back. */
export interface RewindResult {
  readonly rewind: Rewind;
  readonly skipped: readonly RewindChange[];
}

/** Waits until a rewind has ended. Throws `cancelled` if the user presses Ctrl+C, but the rewind keeps running. */
export async function awaitRewind(session: Session, rewindId: bigint, context: CommandContext): Promise<RewindResult> {
  const { signal } = context;
  const get = (skippedOffset: number) => session.rewinds.getRewind({ rewindId, skippedOffset }, { signal });
  let page = await awaitServerJob(
    {
      read: () => get(0),
      progressOf: ({ rewind }) =>
        rewind?.state === RewindState.RUNNING ? `Rewinding, ${Math.floor(rewind.progress * 100)}% done` : undefined,
      pollMsMax: 500,
      interruptionMessage: `The rewind is still running on the server. To stop it, run: holdfast jobs cancel rewind ${rewindId}`,
    },
    context,
  );
  const skipped = [...page.skipped];
  while (page.nextSkippedOffset !== 0) {
    const { nextSkippedOffset } = page;
    page = await withRetries(() => get(nextSkippedOffset), signal);
    skipped.push(...page.skipped);
  }
  return { rewind: must(page.rewind, "the answer describes the rewind"), skipped };
}

const earlyEndings: Readonly<Partial<Record<RewindState, string>>> = {
  [RewindState.CANCELLED]: "The rewind was cancelled before it had finished.",
  [RewindState.FOLDER_GONE]:
    "The rewind stopped early, because the folder was deleted or transferred, or you lost access to it.",
  [RewindState.EXPIRED]: "The rewind stopped early, because its time is no longer within the history.",
  [RewindState.SIGNED_OUT]: "The rewind stopped early, because the session that started it was signed out.",
};

/**
 * Prints the result of a rewind. Throws an `ExitSignal` with code 8 if the rewind is incomplete. Keeping somebody's
 * later work is the purpose of a rewind, so such an entry is listed but is not a failure.
 */
export function reportRewind(
  { rewind, skipped }: RewindResult,
  { output }: CommandContext,
  {
    headline,
    fields,
    lostCount = 0,
  }: { readonly headline: string; readonly fields?: object; readonly lostCount?: number },
): void {
  const document = {
    ...fields,
    ...rewindDocument(rewind),
    ...(lostCount > 0 && { lostCount }),
    skipped: skipped.map(changeDocument),
  };
  const { counts, state } = rewind;
  for (const change of skipped) output.line(changeLine(change));
  const unlistedCount = (counts?.skipped ?? 0) - skipped.length;
  if (unlistedCount > 0) output.line(`... and ${unlistedCount} more`);
  output.line(`${state === RewindState.DONE ? headline : "Changes so far"}: ${countsText(counts)}.`);
  for (const warning of inexactWarning(counts)) output.line(warning);
  const hasFailures = lostCount > 0 || skipped.some(({ skipReason }) => skipReason !== SkipReason.CHANGED_LATER);
  const problem = earlyEndings[state] ?? (hasFailures ? "Some items could not be put back." : undefined);
  if (problem !== undefined) throw new ExitSignal(exitCodes.partial, problem, document);
  output.document(document);
}
