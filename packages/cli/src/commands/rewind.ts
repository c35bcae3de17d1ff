import type { MessageInitShape } from "@bufbuild/protobuf";
import { HoldfastError, sumOf } from "@holdfast/base";
import { RewindState, type Rewind, type RewindTermsSchema } from "@holdfast/proto/rewind/v1/model";
import type { PreviewRewindResponse } from "@holdfast/proto/rewind/v1/rewind";
import { defineCommand, type CommandContext } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { formatTable, formatExactTime, isoTime, printable, withOwnCommands } from "../output.ts";
import { folderAt, remoteFolderPath } from "../remote-path.ts";
import { changerDocument, changerId, deviceOf, findChanger, personOf } from "../rewind/changers.ts";
import { awaitRewind, reportRewind } from "../rewind/follow.ts";
import { changedCount, countsText, previewDocument, previewLines, sideEffectLines } from "../rewind/report.ts";
import { lossWarning, rewindDocument, stateNames } from "../rewind/report.ts";
import type { JobListing } from "../server-job.ts";
import { openSession, type Session } from "../session.ts";
import { confirm } from "../terminal.ts";
import { pastTime, timeHelp } from "../time-value.ts";
import { sendChange, withRetries } from "../transfer/retry.ts";
import { anyText, wholeNumber } from "../values.ts";
import { confirmAccessChange, consentOption, type ConfirmingContext } from "./consent.ts";

/** The number of changes that are listed before the user is asked for confirmation. */
const confirmedChangesMax = 20;
const countNames = ["added", "edited", "moved", "deleted"] as const;
const rewindIdValue = { ...wholeNumber(), name: "ID" };

/** The `--trash-new` option of the commands that start a rewind. */
export const trashNewOption = {
  help: "move new items to the trash even if some older files can't be brought back",
} as const;

export const rewind = defineCommand({
  name: "rewind",
  summary: "put a folder back to the way it was",
  details: `Items get back their former content, names and folders, and newer items go to the trash. If some files can't be brought back, the command says so first, and keeps the newer items. Nothing is deleted permanently, and the rewind can be undone. On a terminal, the command shows a preview and asks for confirmation. It waits until the rewind is done, and exits with code 8 if some items could not be put back. App passwords can't rewind. ${timeHelp}`,
  arguments: { path: { value: remoteFolderPath, help: "the folder" } },
  options: {
    to: { value: pastTime, isRequired: true, help: "the time to go back to" },
    by: {
      value: anyText("DEVICE", "appPassword"),
      help: "undo only the changes of this app password or S3 key (its name or id), or of this person (an e-mail address)",
    },
    keepNew: { help: "keep the files and folders that were added since that time" },
    trashNew: trashNewOption,
    dryRun: { help: "show what would change, without changing anything" },
    yes: consentOption,
  },
  examples: ["holdfast rewind /Projects --to 2h --dry-run", 'holdfast rewind / --to "yesterday 18:00" --by Laptop'],
  async run({ path, to, by, keepNew, trashNew, dryRun, yes }, context) {
    if (keepNew && trashNew) throw new UsageError("Use either --keep-new or --trash-new, but not both.");
    const { signal } = context;
    const session = await openSession();
    const range = { entryId: (await folderAt(session, path)).entryId, fromMs: BigInt(to) };
    const changer = by === undefined ? undefined : await findChanger(session, by, range, signal);
    const terms = { ...range, keepsNew: keepNew, ...(changer && { changer }) };
    await runRewind(session, { path, terms, trashNew, dryRun, yes }, context);
  },
});

interface RewindRequest {
  readonly path: string;
  readonly terms: MessageInitShape<typeof RewindTermsSchema> & { readonly fromMs: bigint };
  readonly trashNew: boolean;
  readonly dryRun: boolean;
  readonly yes: boolean;
}

/** Previews a rewind, asks for confirmation on a terminal, and then runs the rewind and reports its result. */
export async function runRewind(session: Session, request: RewindRequest, context: CommandContext): Promise<void> {
  const { path, dryRun, yes } = request;
  const { output, terminal, signal } = context;
  const { terms, preview, notes } = await planRewind(session, request, signal);
  const to = Number(terms.fromMs);
  if (dryRun) {
    for (const line of [...previewLines(preview), ...notes, "Nothing was changed."]) output.line(line);
    return output.document({
      path,
      to: isoTime(to),
      ...(terms.keepsNew === true && { keepsNew: true }),
      ...previewDocument(preview),
    });
  }
  const question = `Rewind ${path} to ${formatExactTime(to)}${publishes(preview) ? ", and make files public" : ""}?`;
  if (terminal.isInteractive && !yes)
    await confirm(terminal, [...previewLines(preview, confirmedChangesMax), ...notes, question].join("\n"));
  else await confirmSideEffects(preview, { ...context, yes }, notes);
  const mayPublish = yes || publishes(preview);
  const { rewindId } = await sendChange(session.rewinds.startRewind, { terms, mayPublish }, signal);
  const result = await awaitRewind(session, rewindId, context);
  reportRewind(result, context, {
    headline: `Rewound ${path} to ${formatExactTime(to)}`,
    lostCount: preview.lostCount,
  });
  if (changedCount(result.rewind.counts) > 0)
    output.line(withOwnCommands(`To undo this rewind, run: holdfast rewind undo ${rewindId}`));
}

/** Previews a rewind. If older files are lost, new items are kept by default, because they may have replaced those files. */
async function planRewind(session: Session, { terms: asked, trashNew }: RewindRequest, signal: AbortSignal) {
  const previewOf = (terms: typeof asked) =>
    withRetries(() => session.rewinds.previewRewind({ terms }, { signal }), signal);
  const preview = await previewOf(asked);
  if (trashNew || asked.keepsNew === true || lossWarning(preview).length === 0)
    return { terms: asked, preview, notes: [] };
  const terms = { ...asked, keepsNew: true };
  const notes = [
    "New items are kept, because they may replace the lost files. To move them to the trash, add --trash-new.",
  ];
  return { terms, preview: await previewOf(terms), notes };
}

function publishes({ accessChanges }: PreviewRewindResponse): boolean {
  return accessChanges.some(({ name, isGained }) => name === "" && isGained);
}

/**
 * Says what a rewind can't bring back, followed by `notes`, and applies `confirmAccessChange` to its preview. Returns
 * whether the rewind may make files public.
 */
export async function confirmSideEffects(
  preview: PreviewRewindResponse,
  context: ConfirmingContext,
  notes: readonly string[] = [],
): Promise<boolean> {
  for (const line of [...lossWarning(preview), ...notes]) context.output.note(line);
  const lines = sideEffectLines(preview);
  if (lines.length > 0) await confirmAccessChange(lines.join("\n"), publishes(preview), context);
  return context.yes || publishes(preview);
}

/** Lists the recent rewinds, newest first. */
export async function rewindListing(session: Session, signal: AbortSignal): Promise<JobListing> {
  const rewinds = await listRewinds(session, signal);
  const rows = rewinds.map((one) => [
    String(one.rewindId),
    formatExactTime(one.startedAtMs),
    one.startedBy === undefined ? "" : personOf(one.startedBy),
    printable(one.path) || "a deleted folder",
    subjectOf(one),
    `${stateNames[one.state]}: ${countsText(one.counts)}`,
  ]);
  return {
    documents: rewinds.map(rewindDocument),
    table: formatTable(["ID", "STARTED", "STARTED BY", "FOLDER", "UNDOES", "RESULT"], rows),
  };
}

export const rewindUndo = defineCommand({
  name: "rewind undo",
  summary: "undo a rewind",
  details: "Changes that were made after the rewind are kept. The command waits until it is done.",
  arguments: { id: { value: rewindIdValue, isOptional: true, help: "the rewind (default: your last one)" } },
  options: { yes: consentOption },
  examples: ["holdfast rewind undo", "holdfast rewind undo 12"],
  async run({ id = 0, yes }, context) {
    const { signal } = context;
    const session = await openSession();
    const undoRewindId = BigInt(id);
    const preview = await withRetries(() => session.rewinds.previewRewind({ undoRewindId }, { signal }), signal);
    const mayPublish = await confirmSideEffects(preview, { ...context, yes });
    const { rewindId } = await sendChange(session.rewinds.undoRewind, { rewindId: undoRewindId, mayPublish }, signal);
    const result = await awaitRewind(session, rewindId, context);
    reportRewind(result, context, { headline: `Undid rewind ${result.rewind.undoesRewindId}` });
  },
});

/** Cancels a rewind, by default the only running one. */
export async function cancelRewind(id: bigint | undefined, { output, signal }: CommandContext): Promise<void> {
  const session = await openSession();
  const rewindId = id ?? (await runningRewindId(session, signal));
  await sendChange(session.rewinds.cancelRewind, { rewindId }, signal);
  const cancelled = (await withRetries(() => session.rewinds.getRewind({ rewindId }), signal)).rewind;
  output.document(cancelled && rewindDocument(cancelled));
  output.line(`Rewind ${rewindId} was cancelled. Changes so far: ${countsText(cancelled?.counts)}.`);
  if (changedCount(cancelled?.counts) > 0)
    output.line(withOwnCommands(`To undo these changes, run: holdfast rewind undo ${rewindId}`));
}

export const changes = defineCommand({
  name: "changes",
  summary: "show which people and devices changed a folder, and when",
  details: `Use this command to find the values of --to and --by for a rewind. To see which items a device changed, run the rewind with --dry-run. ${timeHelp}`,
  arguments: { path: { value: remoteFolderPath, help: "the folder" } },
  options: {
    since: { value: pastTime, help: "ignore the changes before this time (default: the start of the history)" },
    by: { value: anyText("DEVICE", "appPassword"), help: "show only this device or person in the timeline" },
  },
  examples: ["holdfast changes /", "holdfast changes /Projects --since 2d --by Laptop"],
  async run({ path, since = 0, by }, { output, signal }) {
    const session = await openSession();
    const range = { entryId: (await folderAt(session, path)).entryId, fromMs: BigInt(since) };
    const changer = by === undefined ? undefined : await findChanger(session, by, range, signal);
    const request = { ...range, ...(changer && { changer }) };
    const answer = await withRetries(() => session.changes.countChanges(request, { signal }), signal);
    const changers = answer.changers.flatMap(({ changer: named, counts, ...dates }) =>
      named && counts ? { named, counts: numbersOf(counts), ...dates } : [],
    );
    const periods = answer.periods
      .map((counts, position) => ({ atMs: answer.fromMs + BigInt(position) * answer.periodMs, counts }))
      .map(({ atMs, counts }) => ({ atMs, counts: numbersOf(counts) }))
      .filter(({ counts }) => Object.values(counts).some((count) => count > 0));
    output.document({
      historyStart: isoTime(answer.historyStartMs),
      changers: changers.map(({ named, counts, firstAtMs, lastAtMs }) => ({
        ...changerDocument(named),
        ...counts,
        firstAt: isoTime(firstAtMs),
        lastAt: isoTime(lastAtMs),
      })),
      periodMs: answer.periodMs,
      periods: periods.map(({ atMs, counts }) => ({ from: isoTime(atMs), ...counts })),
      isPartial: answer.isPartial,
    });
    if (changers.length + periods.length === 0)
      return output.line(`${path} has not changed since ${formatExactTime(answer.fromMs)}.`);
    const kinds = countNames.map((name) => name.toUpperCase());
    // In a short history, several periods start in the same second.
    const periodRows = [...Map.groupBy(periods, ({ atMs }) => formatExactTime(atMs))].map(([time, group]) => [
      time,
      ...countNames.map((name) => sumOf(group, ({ counts }) => counts[name])),
    ]);
    const changerRows = changers.map(({ named, counts, firstAtMs, lastAtMs }) => [
      ...[personOf(named), deviceOf(named), ...Object.values(counts)],
      ...[formatExactTime(firstAtMs), formatExactTime(lastAtMs), changerId(named)],
    ]);
    output.line(`${formatTable(["PERIOD FROM", ...kinds], periodRows)}\n`);
    output.line(formatTable(["PERSON", "DEVICE", ...kinds, "FIRST", "LAST", "ID"], changerRows));
    if (answer.isPartial) output.line("There are more changes than could be counted. Use a later time for --since.");
  },
});

function numbersOf({ added, edited, moved, deleted }: Record<(typeof countNames)[number], number>) {
  return { added, edited, moved, deleted };
}

function subjectOf({ undoesRewindId, terms, changer }: Rewind): string {
  if (undoesRewindId !== 0n) return `rewind ${undoesRewindId}`;
  if (terms?.filter !== undefined) return `an action at ${formatExactTime(terms.fromMs)}`;
  const since = `since ${formatExactTime(terms?.fromMs ?? 0)}`;
  return changer === undefined ? `everything ${since}` : `${personOf(changer)} (${deviceOf(changer)}) ${since}`;
}

async function listRewinds(session: Session, signal: AbortSignal): Promise<readonly Rewind[]> {
  return (await withRetries(() => session.rewinds.listRewinds({}, { signal }), signal)).rewinds;
}

async function runningRewindId(session: Session, signal: AbortSignal): Promise<bigint> {
  const running = (await listRewinds(session, signal)).filter(({ state }) => state === RewindState.RUNNING);
  const [only, other] = running;
  if (only === undefined) throw new HoldfastError("notFound", "No rewind is running, so there is nothing to cancel.");
  if (other === undefined) return only.rewindId;
  const list = running.map(({ rewindId, path }) => `  ${rewindId}  ${printable(path)}`).join("\n");
  throw new UsageError(`Several rewinds are running. Pass the id of the one to cancel:\n${list}`);
}
