import { HoldfastError } from "@holdfast/base";
import { UndoObstacle, type LastAction } from "@holdfast/proto/master/v1/activity";
import { ActivityService } from "@holdfast/proto/sharing/v1/activity";
import { defineCommand } from "../command.ts";
import { formatExactTime, isoTime } from "../output.ts";
import { awaitRewind, reportRewind } from "../rewind/follow.ts";
import { changedCount, changeDocument, changeLine, previewDocument, previewLines } from "../rewind/report.ts";
import { edgeClient, openSession } from "../session.ts";
import { sendChange, withRetries } from "../transfer/retry.ts";
import { wholeNumber } from "../values.ts";
import { consentOption } from "./consent.ts";
import { confirmSideEffects } from "./rewind.ts";

/** The number of undone changes that are listed. */
const listedChangesMax = 20;

/** The words for each kind of activity. */
const actionWords = new Map([
  ["added", "addition"],
  ["saved", "overwrite"],
  ["renamed", "rename"],
  ["moved", "move"],
  ["trashed", "deletion"],
  ["restored", "restore"],
  ["versionRestored", "restore of a version"],
  ["rewound", "rewind"],
  ["purged", "permanent deletion"],
  ["trashEmptied", "permanent deletion"],
  ["handedOver", "change of owner"],
  ["shared", "share"],
  ["unshared", "removal of a share"],
  ["linkCreated", "new public link"],
  ["bucketPublished", "change that made a bucket public"],
  ["bucketUnpublished", "change that ended public access to a bucket"],
  ["linkChanged", "change to a public link"],
  ["linkEnded", "removal of a public link"],
  ["commented", "comment"],
]);

const obstacleWords: Readonly<Partial<Record<UndoObstacle, string>>> = {
  [UndoObstacle.IRREVERSIBLE]: "this command undoes only uploads, copies, moves, restores and moves to the trash",
  [UndoObstacle.NO_ACCESS]: "its files no longer exist, or you may no longer change them",
  [UndoObstacle.RUNNING]: "it is still running",
};

export const undo = defineCommand({
  name: "undo",
  summary: "undo your most recent action",
  details:
    "An action is one run of a command such as put, cp, mv, rm, mkdir or rewind, or a change in the web app. Changes by sync apps and other app passwords are not actions. Run the command again to undo the action before that, up to 20 times. Later changes to the same items are kept. To redo the action, run `holdfast rewind undo`.",
  options: {
    dryRun: { help: "show what would change, without changing anything" },
    skip: { value: wholeNumber(100), help: "leave this many actions as they are, and undo the one before them" },
    yes: consentOption,
  },
  examples: ["holdfast undo", "holdfast undo --skip 1 --dry-run"],
  async run({ dryRun, skip = 0, yes }, context) {
    const { output, signal } = context;
    const session = await openSession();
    const activity = edgeClient(ActivityService, session.profile);
    const { action } = await withRetries(() => activity.getLastAction({ skipCount: skip }, { signal }), signal);
    if (action === undefined) throw new HoldfastError("notFound", "There is nothing to undo.");
    const [name, fields] = [nameOf(action), { action: { kinds: action.kinds, at: isoTime(action.atMs) } }];
    const refusal = (reason: string, details: readonly string[] = []) => {
      const advice = `Nothing was changed. To undo the action before it, run: holdfast undo --skip ${skip + 1}`;
      return new HoldfastError(
        "precondition",
        [`Your ${name} can't be undone, because ${reason}.`, ...details, advice].join("\n"),
      );
    };
    if (action.obstacle !== UndoObstacle.UNSPECIFIED)
      throw refusal(obstacleWords[action.obstacle] ?? "the server does not allow it");
    const { undoTerms: terms, undoRewindId } = action;
    const previewed = terms === undefined ? { undoRewindId } : { terms };
    const preview = await withRetries(() => session.rewinds.previewRewind(previewed, { signal }), signal);
    if (terms !== undefined && !preview.isPartial && changedCount(preview.counts) === 0)
      throw preview.changes.length > 0
        ? refusal("none of its items can be put back", preview.changes.slice(0, listedChangesMax).map(changeLine))
        : refusal("its items have since been changed, put back or deleted permanently");
    if (dryRun) {
      const lines = previewLines(preview);
      for (const line of [`This would undo your ${name}.`, ...lines, "Nothing was changed."]) output.line(line);
      return output.document({ ...fields, isDryRun: true, ...previewDocument(preview) });
    }
    const mayPublish = await confirmSideEffects(preview, { ...context, yes });
    const { rewindId } = await (terms === undefined
      ? sendChange(session.rewinds.undoRewind, { rewindId: undoRewindId, mayPublish }, signal)
      : sendChange(session.rewinds.startRewind, { terms, mayPublish }, signal));
    const result = await awaitRewind(session, rewindId, context);
    const skippedIds = new Set(result.skipped.map(({ entryId }) => entryId));
    const changes = preview.changes.filter(({ entryId }) => !skippedIds.has(entryId));
    for (const change of changes.slice(0, listedChangesMax)) output.line(changeLine(change));
    if (changes.length > listedChangesMax)
      output.line(`... and ${changedCount(result.rewind.counts) - listedChangesMax} more`);
    const headline = `Undid your ${name}`;
    reportRewind(result, context, { headline, fields: { ...fields, changes: changes.map(changeDocument) } });
  },
});

/** Returns words such as "rename at 2026-12-30 14:00:05". */
function nameOf({ kinds, atMs }: LastAction): string {
  const words = [...new Set(kinds.flatMap((kind) => actionWords.get(kind) ?? []))];
  return `${words.join(" and ") || "action"} at ${formatExactTime(atMs)}`;
}
