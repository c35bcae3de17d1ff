import { must, ok, refused, type Result } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Decision, Refusal } from "../../kernel/decision.ts";
import { createDraft } from "../../kernel/draft.ts";
import type { EventOf } from "../../kernel/events.ts";
import type { ControllerContext, MayDraft } from "../../kernel/feature.ts";
import { invalid, notFound, refuse, type Refused } from "../../kernel/refusals.ts";
import { isEnabledPerson } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import type { ContentContext, SaveContext } from "../changes/commit.ts";
import { checkDepth } from "../changes/depth.ts";
import { judgeMetadata } from "../changes/judge-metadata.ts";
import { checkNotLost } from "../changes/lost-content.ts";
import { changedMeanwhile, checkEtag } from "../changes/new-entries.ts";
import { fitsQuota, quotaRefusal } from "../changes/quota.ts";
import { runningCopies } from "../changes/running-copies.ts";
import { starHandedOver } from "../changes/stars.ts";
import { findFor } from "../tree/access.ts";
import { checkEntryLimit } from "../tree/account-limits.ts";
import { entryKind } from "../tree/entries.ts";
import { heightOf } from "../tree/heights.ts";
import { locate, trashing, type LocatedEntry } from "../tree/locate.ts";
import { sumsOf } from "../tree/sums.ts";
import { copyStep, decideCopyOne, firstCursor, keepingEtag, mayFill, predates, sourceIdOf } from "./step.ts";

/** Copies of large folders that one account may have running. */
const runningCopiesMax = 16;

interface Copy {
  readonly source: LocatedEntry;
  readonly parent: LocatedEntry;
  /** A folder goes to the trash when its copy is complete. */
  readonly trashesSource?: true;
}

/** Copies a file or a small folder at once. The rest of a large folder follows in steps of `decideContinueCopy`. */
export function decideCopyEntry(
  tables: TableReader,
  command: CommandOf<"copyEntry" | "moveEntry">,
  { source, parent, trashesSource }: Copy,
  context: ContentContext & MayDraft,
): DecideResult {
  const { targetName, conflict, ifTag, ifVersionId, clientId } = command;
  const { entryId, entry } = source;
  const isShallow = command.kind === "copyEntry" && command.isShallow === true;
  if (entry.name === "") return invalid("A user's root folder can't be copied");
  if (isWithin(tables, parent.entryId, entryId))
    return refuse("wouldCycle", "A folder can't be copied into itself or into a folder inside it.");
  const name = targetName === "" ? entry.name : targetName;
  const top =
    checkEtag(tables, source, ifTag) ??
    checkNotLost(tables, entry) ??
    decideCopyOne(tables, { ...entry, entryId }, { parent, name, conflict, ifVersionId, clientId }, context);
  if (!top.ok) return top;
  if (top.value.outcome.entryId === entryId) return invalid("A file can't be copied onto itself");
  if (entry.kind === entryKind.file) return trashesSource === true ? ok(keepingEtag(tables, top.value, entry)) : top;
  if (isShallow) return top;
  const unmet = checkFolder(tables, { source, parent }, context.writer.userId);
  return unmet ?? decideFirstStep(tables, { sourceId: entryId, trashesSource }, top.value, context);
}

/**
 * A move to another owner by someone who may not give the entry away. It makes a copy and puts the original into its
 * owner's trash, where older versions, shares and links stay with it.
 */
export function decideMoveByCopy(
  tables: TableReader,
  move: CommandOf<"moveEntry">,
  { source, parent }: Copy,
  context: ContentContext & MayDraft,
): DecideResult {
  const { entryId, entry } = source;
  if (entry.parentId === 0) return invalid("A user's root folder can't be moved or renamed");
  if (move.ifRevision !== 0 && move.ifRevision !== entry.revision) return changedMeanwhile();
  const copied = decideCopyEntry(tables, move, { source, parent, trashesSource: true }, context);
  if (!copied.ok || copied.value.outcome.comparison !== undefined) return copied;
  const { events, outcome } = copied.value;
  const { userId } = context.writer;
  const stars = starHandedOver(tables, userId, { fromId: entryId, toId: must(outcome.entryId, "a copy has an id") });
  const removal = entry.kind === entryKind.file ? [trashing(source, userId)] : [];
  return ok({ events: [...events, ...stars, ...removal], outcome });
}

function checkFolder(tables: TableReader, { source, parent }: Copy, userId: number): DecideResult | undefined {
  const { entryId, entry } = source;
  const { ownerId } = parent;
  const running = runningCopies(tables);
  if (running.some(({ cursors }) => cursors.some(({ targetId }) => overlap(tables, entryId, targetId))))
    return notYet(`A copy is still filling "${entry.name}"`);
  if (running.filter((copy) => copy.userId === userId).length >= runningCopiesMax)
    return notYet(`${runningCopiesMax} folders of this account are being copied`);
  const { bytes: moreBytes, fileCount, folderCount } = sumsOf(tables, entryId, entry);
  if (!fitsQuota(tables, ownerId, moreBytes)) return quotaRefusal(tables, { ownerId, moreBytes });
  // While the height is unknown, the copy ends at the first folder that would be too deep.
  return (
    checkEntryLimit(tables, ownerId, fileCount + folderCount) ?? checkDepth(parent, heightOf(tables, entryId) ?? 1)
  );
}

function decideFirstStep(
  tables: TableReader,
  { sourceId, trashesSource }: { readonly sourceId: number; readonly trashesSource: true | undefined },
  top: Decision,
  context: SaveContext & MayDraft,
): DecideResult {
  const entryId = must(top.outcome.entryId, "a copy has an id");
  const draft = createDraft(tables, context);
  draft.add(top.events);
  const refusal = copyStep(draft, {
    entryId,
    userId: context.writer.userId,
    cursors: [firstCursor(sourceId, entryId)],
    trashesSource,
  });
  if (refusal !== undefined) return refused(refusal);
  const isCopying = draft.events.at(-1)?.kind === "copyAdvanced";
  return ok({ events: draft.events, outcome: { ...top.outcome, isCopying } });
}

/** The next step of one running copy. No events: none is running. */
export function decideContinueCopy(tables: TableReader, context: Omit<ControllerContext, "atMs">): Decision {
  const [copy] = runningCopies(tables);
  if (copy === undefined) return { events: [], outcome: {} };
  const { entryId } = copy;
  // Waiting for room would keep people from deleting the source.
  if (context.isDiskLow)
    return {
      events: [{ kind: "copyEnded", entryId, failure: "the leading master's disk is nearly full" }],
      outcome: {},
    };
  if (!isEnabledPerson(tables, copy.userId))
    return {
      events: [{ kind: "copyEnded", entryId, failure: "the account that started it was disabled or removed" }],
      outcome: {},
    };
  if (findFor(tables, { userId: copy.userId, folderId: 0 }, "read", sourceIdOf(copy)) === undefined)
    return {
      events: [{ kind: "copyEnded", entryId, failure: "the original is no longer shared with you" }],
      outcome: {},
    };
  const draft = createDraft(tables, context);
  const refusal = mayFill(tables, copy, entryId) ? copyStep(draft, copy) : notFound("copy").error;
  if (judgeMetadata(tables, draft.events, context) !== undefined)
    return {
      events: [{ kind: "copyEnded", entryId, failure: "the account has reached its limit of metadata" }],
      outcome: {},
    };
  if (refusal !== undefined) draft.add([{ kind: "copyEnded", entryId, failure: failureOf(refusal) }]);
  return { events: draft.events, outcome: {} };
}

/** A refusal's own message says that nothing was changed, which is not true of a copy that has begun. */
function failureOf({ kind }: Refusal): string {
  if (kind === "quotaExceeded") return "the account's quota is used up, or its limit of files and folders";
  if (kind === "tooBusy") return "too many new files wait for the nodes";
  return kind === "notFound" ? "it was deleted meanwhile" : "its folders would be nested too deeply";
}

/**
 * What has to follow when an entry is moved or deleted while copies read it, which would miss it unnoticed. A guest's copy
 * ends, so that no viewer can hold up the owner. The owner's copy goes first: the change is refused.
 */
export function decideLeaving(tables: TableReader, entryId: number): Result<readonly EventOf<"copyEnded">[], Refusal> {
  const affected = runningCopies(tables).filter(
    (copy) => predates(entryId, copy) && overlap(tables, entryId, sourceIdOf(copy)),
  );
  if (affected.some((copy) => locate(tables, sourceIdOf(copy))?.ownerId === copy.userId))
    return notYet("This is being copied right now");
  const failure = "something in the original was moved or deleted meanwhile";
  return ok(affected.map((copy) => ({ kind: "copyEnded", entryId: copy.entryId, failure })));
}

function isWithin(tables: TableReader, entryId: number, folderId: number): boolean {
  const found = locate(tables, entryId);
  return found?.isInTrash === false && (entryId === folderId || found.ancestorIds.includes(folderId));
}

function overlap(tables: TableReader, oneId: number, otherId: number): boolean {
  return isWithin(tables, oneId, otherId) || isWithin(tables, otherId, oneId);
}

function notYet(reason: string): Refused {
  const message = `${reason}. Nothing was changed; wait until the copy is complete, or delete the copy to stop it.`;
  return refused({ kind: "precondition", message });
}
