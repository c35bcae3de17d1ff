import { includesRole, must, ok, phrase, refused, roleOf, roles, type Result } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { checkDepth } from "../../changes/checks/depth.ts";
import { checkEtag } from "../../changes/checks/etag-conditions.ts";
import { judgeMetadata } from "../../changes/checks/judge-metadata.ts";
import { keepRestricted } from "../../changes/checks/keep-restricted.ts";
import { checkQuota } from "../../changes/checks/quota.ts";
import { checkRestrictedTarget } from "../../changes/checks/restricted-target.ts";
import { checkNotLost } from "../../changes/content/lost-content.ts";
import { runningCopies, type RunningCopy } from "../../changes/entries/running-copies.ts";
import { starHandedOver } from "../../changes/entries/stars.ts";
import { checkMovable } from "../../changes/moving/move.ts";
import { decideContent, type Content, type ContentContext } from "../../changes/saving/commit.ts";
import type { SaveContext } from "../../changes/saving/save-space.ts";
import { asViewer, linkGone, needsPlace, workingLink } from "../../changes/sharing/link-access.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Decision, Refusal } from "../../kernel/decision.ts";
import { createDraft } from "../../kernel/draft.ts";
import type { EventOf } from "../../kernel/events.ts";
import type { ControllerContext, MayDraft } from "../../kernel/feature.ts";
import { invalid, refuse, type Refused } from "../../kernel/refusals.ts";
import { hasCredentialEnded } from "../../kernel/sessions.ts";
import { isEnabledPerson } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { aliveEntry, type Destination } from "../../tree/access/access.ts";
import { containsRestricted } from "../../tree/access/restrictions.ts";
import { entryKind } from "../../tree/entries/entries.ts";
import { heightOf } from "../../tree/entries/heights.ts";
import { locate, type LocatedEntry } from "../../tree/places/locate.ts";
import { checkEntryLimit } from "../../tree/usage/account-limits.ts";
import { visibleSumsOf } from "../../tree/usage/sums.ts";
import { copyEnded, type CopyFailure } from "./failures.ts";
import { checkHistoryKept, trashingOriginal } from "./lost-history.ts";
import { copyStep, decideCopyOne, firstCursor, keepingEtag, mayFill, mayRead, predates, sourceIdOf } from "./step.ts";

/** The most folder copies that one account may have running at the same time. */
const runningCopiesMax = 16;

interface Copy {
  readonly source: LocatedEntry;
  readonly parent: LocatedEntry;
  /** Set for a move: the source folder goes to the trash when the copy is complete. */
  readonly trashesSource?: true;
  /** Set if the source is read through a link. */
  readonly visitor?: RunningCopy["visitor"];
}

/** Copies a file or a small folder immediately. `decideContinueCopy` copies the rest of a large folder in steps. */
export function decideCopyEntry(
  tables: TableReader,
  command: CommandOf<"copyEntry" | "moveEntry">,
  { source, parent, trashesSource, visitor }: Copy,
  context: ContentContext & MayDraft,
): DecideResult {
  const { targetName, conflict, ifTag, ifVersionId, clientId, credentialSha256 } = command;
  const { entryId, entry } = source;
  const isShallow = command.kind === "copyEntry" && command.isShallow === true;
  if (entry.name === "") return invalid(phrase("The root folder can't be copied."));
  if (isWithin(tables, parent.entryId, entryId))
    return refuse("wouldCycle", phrase("A folder can't be copied into itself or into one of its subfolders."));
  const name = targetName === "" ? entry.name : targetName;
  const storeFile = (file: Content) => decideContent(tables, file, context);
  const top =
    checkEtag(tables, source, ifTag) ??
    checkNotLost(tables, entry) ??
    checkRestrictedCopy(tables, { source, parent }, context.writer.userId) ??
    decideCopyOne(tables, { ...entry, entryId }, { parent, name, conflict, ifVersionId, clientId, visitor }, storeFile);
  if (!top.ok) return top;
  if (top.value.outcome.entryId === entryId) return invalid(phrase("A file can't be copied onto itself."));
  if (entry.kind === entryKind.file) return trashesSource === true ? ok(keepingEtag(top.value, entry)) : top;
  if (isShallow) return top;
  const unmet = checkFolder(tables, { source, parent }, context.writer.userId);
  const running = { sourceId: entryId, trashesSource, credentialSha256, visitor };
  return unmet ?? decideFirstStep(tables, running, top.value, context);
}

/**
 * Copies an item that a visitor can see through a link into the visitor's own account. This counts as a download, so
 * the visitor must already have a slot if the link has a visitor limit.
 */
export function decideCopyFromLink(
  tables: TableReader,
  { visitor, entryId, credentialSha256 }: CommandOf<"copyFromLink">,
  context: ContentContext & MayDraft & { readonly target: Destination },
): DecideResult {
  if (visitor === undefined) return linkGone;
  const viewer = asViewer(tables, visitor);
  const link = workingLink(tables, viewer, context.atMs);
  if (!link.ok || needsPlace(link.value, visitor.visitorId, context.atMs)) return linkGone;
  const source = aliveEntry("read", entryId)(tables, viewer);
  if (!source.ok) return source;
  const parent = context.target.folder;
  const place = { targetParentId: parent.entryId, targetName: "", conflict: ConflictPolicy.KEEP_BOTH };
  const command = { kind: "copyEntry", userId: context.writer.userId, entryId, credentialSha256, ...place } as const;
  return decideCopyEntry(tables, command, { source: source.value, parent, visitor }, context);
}

/**
 * Decides a move into another owner's folder when the mover is not allowed to transfer ownership. The entry is copied,
 * and the original goes to its owner's trash. See `checkHistoryKept` for an entry that has a history.
 */
export function decideMoveByCopy(
  tables: TableReader,
  move: CommandOf<"moveEntry">,
  { source, parent }: Copy,
  context: ContentContext & MayDraft,
): DecideResult {
  const { entryId, entry } = source;
  const unmovable = checkMovable(entry, move) ?? checkHistoryKept(tables, move, { source, parent }, context.writer);
  if (unmovable !== undefined) return unmovable;
  const copied = decideCopyEntry(tables, move, { source, parent, trashesSource: true }, context);
  if (!copied.ok || copied.value.outcome.comparison !== undefined) return copied;
  const { events, outcome } = copied.value;
  const { userId } = context.writer;
  const stars = starHandedOver(tables, userId, { fromId: entryId, toId: must(outcome.entryId, "a copy has an id") });
  const removal = entry.kind === entryKind.file ? trashingOriginal(tables, source, userId) : [];
  return ok({ events: [...events, ...stars, ...removal], outcome });
}

/** A manager's copy must be complete. For other people, `copyStep` skips the subfolders that they may not copy. */
function checkRestrictedCopy(tables: TableReader, { source, parent }: Copy, userId: number): Refused | undefined {
  const isManager = includesRole(roleOf(userId, source), roles.manager);
  const isIncluded = isManager ? containsRestricted(tables, source) : source.entry.isRestricted === true;
  return isIncluded ? checkRestrictedTarget(tables, userId, parent) : undefined;
}

function checkFolder(tables: TableReader, { source, parent }: Copy, userId: number): DecideResult | undefined {
  const { entryId, entry } = source;
  const { ownerId } = parent;
  const running = runningCopies(tables);
  if (running.some(({ cursors }) => cursors.some(({ targetId }) => overlap(tables, entryId, targetId))))
    return refuse(
      "precondition",
      phrase(
        'Files are still being copied into "{name}". Wait until that copy is complete, or delete the copy to stop it.',
        { name: entry.name },
      ),
    );
  if (running.filter((copy) => copy.userId === userId).length >= runningCopiesMax)
    return refuse(
      "precondition",
      phrase(
        "This account is already copying {limit} folders. Wait until one copy is complete, or delete a copy to stop it.",
        { limit: runningCopiesMax },
      ),
    );
  const { bytes, fileCount, folderCount } = visibleSumsOf(tables, source, roleOf(userId, source));
  // If the folder's height is not known yet, the copy starts and then stops at the first folder that would be too deep.
  const height = heightOf(tables, entryId);
  return (
    checkQuota(tables, ownerId, bytes) ??
    checkEntryLimit(tables, ownerId, fileCount + folderCount) ??
    checkDepth(parent, height)
  );
}

function decideFirstStep(
  tables: TableReader,
  {
    sourceId,
    ...options
  }: { readonly sourceId: number } & Pick<RunningCopy, "trashesSource" | "credentialSha256" | "visitor">,
  top: Decision,
  context: SaveContext & MayDraft,
): DecideResult {
  const entryId = must(top.outcome.entryId, "a copy has an id");
  const draft = createDraft(tables, context);
  draft.add(top.events);
  const refusal = copyStep(draft, {
    entryId,
    userId: context.writer.userId,
    deviceId: context.writer.deviceId,
    cursors: [firstCursor(sourceId, entryId)],
    ...options,
  });
  if (refusal !== undefined) return refused(refusal);
  const isCopying = draft.events.at(-1)?.kind === "copyAdvanced";
  return ok({ events: draft.events, outcome: { ...top.outcome, isCopying } });
}

/** Decides the controller's next step for one running copy. The decision has no events if no copy is running. */
export function decideContinueCopy(tables: TableReader, context: ControllerContext): Decision {
  const [copy] = runningCopies(tables);
  if (copy === undefined) return { events: [], outcome: {} };
  const stopped = (failure: CopyFailure): Decision => ({ events: [copyEnded(copy, failure)], outcome: {} });
  // If the disk is nearly full, the copy stops instead of waiting for free space, because the owner cannot delete the
  // source folder while the copy is running.
  if (context.isDiskLow) return stopped("diskFull");
  if (!isEnabledPerson(tables, copy.userId)) return stopped("accountDisabled");
  if (hasCredentialEnded(tables, copy.credentialSha256, context.atMs)) return stopped("signedOut");
  const isLinkGone =
    copy.visitor !== undefined && !workingLink(tables, asViewer(tables, copy.visitor), context.atMs).ok;
  if (isLinkGone || !mayRead(tables, copy, sourceIdOf(copy))) return stopped("sourceUnshared");
  if (!mayFill(tables, copy, copy.entryId)) return stopped("copyDeleted");
  const draft = createDraft(tables, context);
  const refusal = copyStep(draft, copy);
  if (judgeMetadata(tables, draft.events, context) !== undefined) return stopped("metadataLimit");
  if (refusal !== undefined) draft.add([copyEnded(copy, failureOf(refusal))]);
  const { userId, deviceId = 0, actionId } = copy;
  const events = keepRestricted(tables, draft.events, userId);
  if (!events.ok) return stopped("restrictedPath");
  return { events: events.value, outcome: {}, changer: { userId, deviceId, actionId, isCounted: true } };
}

/**
 * Converts a refusal into the reason shown for a stopped copy. The refusal's own message cannot be used, because it
 * says that nothing was changed, whereas part of the folder has already been copied.
 */
function failureOf({ kind }: Refusal): CopyFailure {
  if (kind === "quotaExceeded") return "quota";
  if (kind === "tooBusy") return "tooBusy";
  return kind === "notFound" ? "copyDeleted" : "tooDeep";
}

/**
 * Decides what happens if an entry is about to be moved or deleted while it is part of the source of a running copy.
 * Without this check, the copy would silently skip the entry. If a collaborator started the copy, the copy is stopped,
 * so that a viewer can never block the owner. If the owner started the copy, the move or deletion is refused instead.
 */
export function decideLeaving(tables: TableReader, entryId: number): Result<readonly EventOf<"copyEnded">[], Refusal> {
  const affected = runningCopies(tables).filter(
    (copy) => predates(entryId, copy) && overlap(tables, entryId, sourceIdOf(copy)),
  );
  if (affected.some((copy) => locate(tables, sourceIdOf(copy))?.ownerId === copy.userId))
    return refuse(
      "precondition",
      phrase("This item is being copied. Wait until the copy is complete, or delete the copy to stop it."),
    );
  return ok(affected.map((copy) => copyEnded(copy, "sourceChanged")));
}

function isWithin(tables: TableReader, entryId: number, folderId: number): boolean {
  const found = locate(tables, entryId);
  return found?.isInTrash === false && (entryId === folderId || found.ancestorIds.includes(folderId));
}

function overlap(tables: TableReader, oneId: number, otherId: number): boolean {
  return isWithin(tables, oneId, otherId) || isWithin(tables, otherId, oneId);
}
