/** Determines which threads a principal sees, and what the principal may do with them. */
import { judgeAccess, must, ok, phrase, type AccountPrincipal, type LinkPrincipal, type Result } from "@holdfast/base";
import { readLink } from "../../changes/sharing/link-access.ts";
import type { Refusal } from "../../kernel/decision.ts";
import type { Resource } from "../../kernel/feature.ts";
import { invalid, notFound, refuse } from "../../kernel/refusals.ts";
import { ownAccount } from "../../kernel/resources.ts";
import type { TableReader } from "../../store/tables.ts";
import { aliveEntry, type EntryRef } from "../../tree/access/access.ts";
import {
  commentTable,
  threadTable,
  type CommentRecord,
  type ThreadRecord,
  type Writer,
} from "../../tree/entries/comments.ts";
import { entryKind } from "../../tree/entries/entry-record.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";

/** An account or a link's visitor who may read and write the comments on a file. */
export interface Commenter {
  readonly found: LocatedEntry;
  readonly principal: AccountPrincipal | LinkPrincipal;
  readonly writer: Writer;
  /** The account whose metadata allowance this person's comments use. */
  readonly chargedUserId: number;
}

/** A thread's row with its id. */
export interface Thread extends ThreadRecord {
  readonly threadId: number;
}

/** A comment's row with its id. */
export interface Comment extends CommentRecord {
  readonly commentId: number;
}

/** Resolves a file on which the principal may comment. Errors: `notFound`, `denied`, `invalidArgument` (a folder). */
export function commentedFile(ref: EntryRef): Resource<Commenter> {
  return (tables, principal) => {
    const person = principal.kind === "link" ? asVisitor(tables, principal) : asMember(tables, principal);
    if (!person.ok) return person;
    const found = aliveEntry("comment", ref)(tables, principal);
    if (!found.ok) return found;
    if (found.value.entry.kind !== entryKind.file) return invalid(phrase("Only files can have comments."));
    return ok({ ...person.value, found: found.value });
  };
}

const asMember: Resource<Omit<Commenter, "found">> = (tables, principal) => {
  const account = ownAccount(tables, principal);
  if (!account.ok) return account;
  const { userId } = account.value;
  const writer = { principalId: userId, visitorId: 0, visitorName: "" };
  return ok({ principal: account.value, writer, chargedUserId: userId });
};

function asVisitor(tables: TableReader, principal: LinkPrincipal): Result<Omit<Commenter, "found">, Refusal> {
  const { linkId, commentAuthorId = 0, senderName } = principal;
  const link = readLink(tables, linkId);
  if (link?.allowsComments !== true) return refuse("denied", phrase("This link does not allow comments."));
  const writer = { principalId: linkId, visitorId: commentAuthorId, visitorName: senderName };
  return ok({ principal, writer, chargedUserId: link.userId });
}

/** Returns a thread that the commenter may see. Visitors see only the threads that were started through their link. */
export function visibleThread(
  tables: TableReader,
  { found, principal }: Commenter,
  threadId: number,
): Thread | undefined {
  const thread = tables.get(threadTable, [found.entryId, threadId]);
  if (thread === undefined || (principal.kind === "link" && thread.linkId !== principal.linkId)) return undefined;
  return { ...thread, threadId };
}

/** Returns a comment that the commenter may see, together with its thread. Errors: `notFound`. */
export function visibleComment(
  tables: TableReader,
  commenter: Commenter,
  commentId: number,
): Result<{ readonly comment: Comment; readonly thread: Thread }, Refusal> {
  const comment = tables.get(commentTable, [commenter.found.entryId, commentId]);
  const thread = comment && visibleThread(tables, commenter, comment.threadId);
  return comment && thread ? ok({ comment: { ...comment, commentId }, thread }) : notFound("comment");
}

/** Returns the comments of a thread, oldest first. */
export function commentsOf(tables: TableReader, entryId: number, thread: ThreadRecord): readonly Comment[] {
  return thread.commentIds.map((commentId) => ({
    ...must(tables.get(commentTable, [entryId, commentId]), "a thread's comments exist"),
    commentId,
  }));
}

/** Returns whether a writer is a link's visitor rather than an account. */
export function isVisitor({ visitorId }: Writer): boolean {
  return visitorId !== 0;
}

/** Returns whether a stored writer is the commenter. A visitor stays the same person after entering another name. */
export function isOwnWriter({ writer }: Commenter, other: Writer): boolean {
  return writer.principalId === other.principalId && writer.visitorId === other.visitorId;
}

/**
 * Returns whether the commenter may delete a comment. The file's owner and managers may delete other people's comments,
 * but not with an app password that is not allowed to delete permanently.
 */
export function mayDelete(commenter: Commenter, comment: CommentRecord): boolean {
  const { principal, found } = commenter;
  if (isOwnWriter(commenter, comment.writer)) return true;
  if (principal.kind === "link" || principal.restrictedWriterId !== undefined) return false;
  return judgeAccess(principal, "share", found) === "allowed";
}

/** Returns whether the commenter may resolve and reopen a thread. A visitor may do so only for their own thread. */
export function mayResolve(commenter: Commenter, [first]: readonly CommentRecord[]): boolean {
  return commenter.principal.kind === "account" || (first !== undefined && isOwnWriter(commenter, first.writer));
}
