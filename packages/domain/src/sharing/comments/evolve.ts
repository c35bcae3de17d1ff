/** Applies the events of comments to the tables. */
import { must } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { noteId } from "../../kernel/state.ts";
import { orderedInsert, orderedRemove } from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { idKey } from "../../store/time-key.ts";
import {
  commentsOfFile,
  commentTable,
  commentUsageOf,
  commentUsageTable,
  fileCommentsTable,
  nobody,
  orphanedCommentsSet,
  threadTable,
  type CommentRecord,
  type ThreadRecord,
  type Writer,
} from "../../tree/entries/comments.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { isVisitor } from "./access.ts";
import { commentBytes, commentRate } from "./limits.ts";
import { commentSearchSet, searchKey } from "./search.ts";

interface CommentKey {
  readonly entryId: number;
  readonly commentId: number;
}

interface ThreadKey {
  readonly entryId: number;
  readonly threadId: number;
}

/** Adds a comment. A reply also reopens its thread. */
export function evolveCommentAdded(tables: Tables, event: EventOf<"commentAdded">, context: EvolveContext): void {
  const { entryId, threadId, commentId, linkId, pin = {}, versionId, versionAtMs } = event;
  const { chargedUserId, text, searchFilter, mentionedUserIds } = event;
  const writer = must(event.writer, "a comment has a writer");
  noteId(tables, "comment", commentId);
  countChange(tables, writer, context);
  tables.set(commentUsageTable, [chargedUserId], commentUsageOf(tables, chargedUserId));
  const times = { createdAtMs: dateOf(context), editedAtMs: 0 };
  storeComment(tables, event, { threadId, writer, chargedUserId, text, searchFilter, mentionedUserIds, ...times });
  const thread = tables.get(threadTable, [entryId, threadId]) ?? {
    commentIds: [],
    linkId,
    pin,
    versionId,
    versionAtMs,
  };
  const commentIds = [...thread.commentIds, commentId];
  setThread(tables, event, { ...thread, commentIds, resolvedAtMs: 0, resolver: nobody });
  endTakingBack(tables, entryId);
}

/** Whoever moved a file or one of its folders here may no longer take it back, because the comment would go with it. */
function endTakingBack(tables: Tables, fileId: number): void {
  for (let id = fileId, entry; (entry = tables.get(entryTable, [id])) !== undefined; id = entry.parentId)
    if (entry.giverId !== undefined) tables.set(entryTable, [id], { ...entry, giverId: undefined });
}

/** Adds a thread from an off-site snapshot. */
export function evolveThreadRestored(tables: Tables, event: EventOf<"threadRestored">): void {
  const { entryId, threadId, chargedUserId, versionId } = event;
  const { comments, pin = {}, versionAtMs, resolvedAtMs, resolver = nobody } = must(event.thread, "it has a thread");
  tables.set(commentUsageTable, [chargedUserId], commentUsageOf(tables, chargedUserId));
  const commentIds = comments.map(({ writer = nobody, ...comment }, position) => {
    const commentId = threadId + position;
    const searchFilter = must(event.searchFilters[position], "each comment has a filter");
    storeComment(tables, { entryId, commentId }, { ...comment, threadId, writer, chargedUserId, searchFilter });
    noteId(tables, "comment", commentId);
    return commentId;
  });
  setThread(tables, event, { commentIds, linkId: 0, pin, versionId, versionAtMs, resolvedAtMs, resolver });
}

/** Replaces the text and the mentions of a comment. */
export function evolveCommentEdited(tables: Tables, event: EventOf<"commentEdited">, context: EvolveContext): void {
  const { text, searchFilter, mentionedUserIds } = event;
  const former = removeComment(tables, event);
  countChange(tables, former.writer, context);
  storeComment(tables, event, { ...former, text, searchFilter, mentionedUserIds, editedAtMs: dateOf(context) });
}

/** Deletes comments, and deletes their thread if no comment is left in it. */
export function evolveCommentsDeleted(tables: Tables, event: EventOf<"commentsDeleted">): void {
  const { entryId } = event;
  const thread = threadOf(tables, event);
  for (const commentId of event.commentIds) removeComment(tables, { entryId, commentId });
  const commentIds = thread.commentIds.filter((id) => !event.commentIds.includes(id));
  setThread(tables, event, commentIds.length === 0 ? undefined : { ...thread, commentIds });
}

/** Resolves or reopens a thread. */
export function evolveThreadResolved(tables: Tables, event: EventOf<"threadResolved">, context: EvolveContext): void {
  const writer = must(event.writer, "somebody resolves a thread");
  countChange(tables, writer, context);
  // The time must be at least 1, because 0 means that the thread is open.
  const resolved = { resolvedAtMs: Math.max(1, dateOf(context)), resolver: writer };
  const state = event.isResolved ? resolved : { resolvedAtMs: 0, resolver: nobody };
  setThread(tables, event, { ...threadOf(tables, event), ...state });
}

function threadOf(tables: TableReader, { entryId, threadId }: ThreadKey): ThreadRecord {
  return must(tables.get(threadTable, [entryId, threadId]), "the thread of an event exists");
}

/** Stores or deletes a thread, and updates the file's list of threads and its count of open threads. */
function setThread(tables: Tables, { entryId, threadId }: ThreadKey, after: ThreadRecord | undefined): void {
  const before = tables.get(threadTable, [entryId, threadId]);
  const file = commentsOfFile(tables, entryId);
  let { threadIds } = file;
  if (after === undefined) {
    tables.delete(threadTable, [entryId, threadId]);
    threadIds = threadIds.filter((id) => id !== threadId);
  } else {
    tables.set(threadTable, [entryId, threadId], after);
    if (before === undefined) threadIds = [...threadIds, threadId];
  }
  if (threadIds.length > 0) tables.set(fileCommentsTable, [entryId], { ...file, threadIds });
  else tables.delete(fileCommentsTable, [entryId]);
  const entry = tables.get(entryTable, [entryId]);
  if (entry === undefined) {
    if (threadIds.length === 0) orderedRemove(tables, orphanedCommentsSet, idKey(entryId));
    return;
  }
  // The file's revision and ETag stay the same, so neither viewers nor sync clients notice a comment.
  const openCount =
    (entry.openThreadCount ?? 0) + Number(after?.resolvedAtMs === 0) - Number(before?.resolvedAtMs === 0);
  tables.set(entryTable, [entryId], { ...entry, openThreadCount: threadIds.length === 0 ? undefined : openCount });
}

function storeComment(tables: Tables, key: CommentKey, comment: CommentRecord): void {
  tables.set(commentTable, [key.entryId, key.commentId], comment);
  orderedInsert(tables, commentSearchSet, searchKey(key, comment.searchFilter));
  addToTotals(tables, key.entryId, comment, 1);
}

function removeComment(tables: Tables, key: CommentKey): CommentRecord {
  const comment = must(tables.get(commentTable, [key.entryId, key.commentId]), "the comment of an event exists");
  tables.delete(commentTable, [key.entryId, key.commentId]);
  orderedRemove(tables, commentSearchSet, searchKey(key, comment.searchFilter));
  addToTotals(tables, key.entryId, comment, -1);
  return comment;
}

function addToTotals(tables: Tables, entryId: number, comment: CommentRecord, sign: 1 | -1): void {
  const bytes = sign * commentBytes(comment);
  const file = commentsOfFile(tables, entryId);
  tables.set(fileCommentsTable, [entryId], {
    ...file,
    commentCount: file.commentCount + sign,
    bytes: file.bytes + bytes,
  });
  const addToUsage = (id: number, visitorBytes: number): void => {
    // The row is missing if the account or the link has been removed.
    const usage = tables.get(commentUsageTable, [id]);
    if (usage === undefined) return;
    const totals = { bytes: usage.bytes + bytes, visitorBytes: usage.visitorBytes + visitorBytes };
    tables.set(commentUsageTable, [id], { ...usage, ...totals });
  };
  addToUsage(comment.chargedUserId, isVisitor(comment.writer) ? bytes : 0);
  if (isVisitor(comment.writer)) addToUsage(comment.writer.principalId, 0);
}

/** Counts one change against the rate limit of an account or a link. */
function countChange(tables: Tables, { principalId }: Writer, { atMs }: EvolveContext): void {
  const usage = commentUsageOf(tables, principalId);
  const busyUntilMs = Math.max(usage.busyUntilMs, atMs) + commentRate.intervalMs;
  tables.set(commentUsageTable, [principalId], { ...usage, busyUntilMs });
}
