/** The invariants of comments, which must hold after every command. */
import { asAccount, includesRole, must, roles } from "@holdfast/base";
import { readLink } from "../../src/changes/sharing/link-access.ts";
import { isLockedOutGuest } from "../../src/kernel/guests.ts";
import { usersTable } from "../../src/kernel/users.ts";
import { commentBytes } from "../../src/sharing/comments/limits.ts";
import { commentSearchSet } from "../../src/sharing/comments/search.ts";
import { idsIn } from "../../src/store/ordered-index.ts";
import type { TableReader } from "../../src/store/tables.ts";
import { commentsOfFile, commentTable, commentUsageOf, threadTable } from "../../src/tree/entries/comments.ts";
import type { CommentRecord } from "../../src/tree/entries/comments.ts";
import { entryTable } from "../../src/tree/entries/entries.ts";
import { roleOn, userIds } from "./census.ts";
import type { Step } from "./rules.ts";

interface CountedComment extends CommentRecord {
  readonly entryId: number;
  readonly linkId: number;
  readonly isOpen: boolean;
}

type Comments = ReadonlyMap<number, CountedComment>;

function allComments(tables: TableReader): Comments {
  const comments = new Map<number, CountedComment>();
  for (const entryId of new Set(idsIn(tables, commentSearchSet)))
    for (const threadId of commentsOfFile(tables, entryId).threadIds) {
      const { commentIds, linkId, resolvedAtMs } = must(tables.get(threadTable, [entryId, threadId]), "it is listed");
      for (const commentId of commentIds) {
        const comment = must(tables.get(commentTable, [entryId, commentId]), "it is listed");
        comments.set(commentId, { ...comment, entryId, linkId, isOpen: resolvedAtMs === 0 });
      }
    }
  return comments;
}

/** Returns a check that compares the comments after each step with those after the previous step. */
export function createCommentCheck(): (step: Step) => Generator<string> {
  let before: Comments = new Map();
  return function* (step) {
    const after = allComments(step.world.tables);
    for (const commentId of new Set([...before.keys(), ...after.keys()]))
      if (!isAllowed(step, before.get(commentId), after.get(commentId)))
        yield `comment ${commentId} was changed without permission`;
    yield* checkTotals(step, [...after.values()]);
    before = after;
  };
}

function isAllowed(step: Step, was: CountedComment | undefined, is: CountedComment | undefined): boolean {
  const { sender, world } = step;
  const { entryId, linkId, writer } = must(was ?? is, "the comment exists before or after the step");
  if (was?.text === is?.text && was?.isOpen === is?.isOpen) return true;
  const role = roleOn(step.before.byId.get(entryId), sender.userId);
  const isOwner = role === roles.owner || sender.isAdministrator === true;
  // A restore acts as the owner, and adds comments under the names of their original authors.
  if (step.command.kind === "restoreThread") return was === undefined && role === roles.owner;
  if (!step.after.byId.has(entryId)) return is === undefined && isOwner;
  const { principal } = sender;
  const isVisitor = principal.kind === "link";
  const mayComment = isVisitor
    ? linkId === principal.linkId && readLink(world.tables, linkId)?.allowsComments === true
    : includesRole(role, roles.commenter);
  const isOwn = isVisitor ? writer.visitorId === principal.commentAuthorId : writer.principalId === sender.userId;
  const isModerator = includesRole(role, roles.manager) && !sender.isRestricted;
  return mayComment && (isOwn || was?.text === is?.text || (is === undefined && isModerator));
}

/** No comment outlives its file, the stored totals are right, and viewers learn nothing. */
function* checkTotals({ world, after }: Step, comments: readonly CountedComment[]): Generator<string> {
  for (const [entryId, own] of Map.groupBy(comments, (comment) => comment.entryId)) {
    const openCount = new Set(own.filter(({ isOpen }) => isOpen).map(({ threadId }) => threadId)).size;
    if (world.tables.get(entryTable, [entryId])?.openThreadCount !== openCount)
      yield `entry ${entryId} is gone or has the wrong number of open threads`;
    const entry = after.byId.get(entryId);
    const viewerId = userIds.find((userId) => roleOn(entry, userId) === roles.viewer);
    if (viewerId === undefined || isLockedOutGuest(world.tables, viewerId) || entry?.isHidden !== false) continue;
    const shown = world.ask(asAccount(viewerId), "getEntry", { entryId: BigInt(entryId) }).entry;
    if (shown?.openThreadCount !== undefined) yield `viewer ${viewerId} learns of the comments on entry ${entryId}`;
  }
  for (const userId of userIds.filter((id) => world.tables.get(usersTable, [id]) !== undefined)) {
    const charged = comments.filter(({ chargedUserId }) => chargedUserId === userId);
    if (commentUsageOf(world.tables, userId).bytes !== charged.reduce((sum, one) => sum + commentBytes(one), 0))
      yield `account ${userId} is charged the wrong size for its comments`;
  }
}
