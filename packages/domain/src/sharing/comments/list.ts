/** Describes a file's comments for one reader. Visitors are never given e-mail addresses or the ids of accounts. */
import { must } from "@holdfast/base";
import { ListCommentsResponseSchema, type ListCommentsResponse } from "@holdfast/proto/master/v1/comments";
import { CommentAuthorKind, CommentThreadSchema, type CommentThread } from "@holdfast/proto/model/v1/comment";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import { messageOf } from "@holdfast/proto/plain";
import type { Slices } from "../../kernel/feature.ts";
import { isGuestId } from "../../kernel/guests.ts";
import { profileOf } from "../../kernel/profiles.ts";
import { personOf } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { mayReadHistory } from "../../tree/access/access.ts";
import { commentsOfFile, threadTable, type Writer } from "../../tree/entries/comments.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { readVersion } from "../../tree/versions/versions.ts";
import {
  commentsOf,
  isOwnWriter,
  isVisitor,
  mayDelete,
  mayResolve,
  visibleThread,
  type Comment,
  type Commenter,
  type Thread,
} from "./access.ts";

type FileRow = Pick<LocatedEntry, "entryId" | "entry">;

/** Matches a mention that consists of "@" and an e-mail address. */
const mentionByAddress = /(?<![\p{sc=Latin}\p{N}])@([^\s@]+@[^\s@]*[\p{L}\p{N}])/gu;

/** Lists the threads that the reader may see, or only the thread with the id `onlyThreadId`. */
export function* listComments(
  tables: TableReader,
  reader: Commenter,
  onlyThreadId: number | undefined,
): Slices<ListCommentsResponse> {
  const ids = onlyThreadId === undefined ? commentsOfFile(tables, reader.found.entryId).threadIds : [onlyThreadId];
  const threads = [];
  for (const threadId of ids) {
    const thread = visibleThread(tables, reader, threadId);
    if (thread !== undefined) threads.push(describeThread(tables, reader, thread));
    yield;
  }
  return messageOf(ListCommentsResponseSchema, { threads });
}

/** Returns all threads of a file for an export. It checks no access rights, and says nothing about what a reader may do. */
export function exportedThreads(tables: TableReader, file: FileRow): CommentThread[] {
  return commentsOfFile(tables, file.entryId).threadIds.map((threadId) => {
    const thread = { ...must(tables.get(threadTable, [file.entryId, threadId]), "a listed thread exists"), threadId };
    const comments = commentsOf(tables, file.entryId, thread).map((comment) => ({
      ...comment,
      author: identifyAuthor(tables, comment.writer),
      mentions: mentionsOf(tables, comment),
    }));
    const resolver = thread.resolvedAtMs === 0 ? undefined : identifyAuthor(tables, thread.resolver);
    return messageOf(CommentThreadSchema, { ...threadFacts(file, thread), comments, resolver });
  });
}

/** Returns the fields of a thread that are the same for every reader. */
function threadFacts({ entry }: FileRow, thread: Thread) {
  const { pin, versionId, linkId } = thread;
  return {
    ...thread,
    pin: (pin.x ?? pin.page ?? pin.timeMs) === undefined ? undefined : pin,
    isOnCurrentVersion: versionId === entry.versionId,
    isVisibleToVisitors: linkId !== 0,
  };
}

function describeThread(tables: TableReader, reader: Commenter, thread: Thread) {
  const { found, principal } = reader;
  const { versionId, resolvedAtMs, resolver } = thread;
  const comments = commentsOf(tables, found.entryId, thread);
  const facts = threadFacts(found, thread);
  const hasOlderVersion = mayReadHistory(principal, found) && readVersion(tables, versionId)?.entryId === found.entryId;
  return {
    ...facts,
    comments: comments.map((comment) => describeComment(tables, reader, comment)),
    canOpenVersion: facts.isOnCurrentVersion || hasOlderVersion,
    resolver: resolvedAtMs === 0 ? undefined : describeAuthor(tables, reader, resolver),
    canResolve: mayResolve(reader, comments),
  };
}

function mentionsOf(tables: TableReader, comment: Comment) {
  return comment.mentionedUserIds.flatMap((id) => profileOf(tables, id) ?? []);
}

function describeComment(tables: TableReader, reader: Commenter, comment: Comment) {
  const mentions = mentionsOf(tables, comment);
  const described = {
    ...comment,
    author: describeAuthor(tables, reader, comment.writer),
    mentions,
    canEdit: isOwnWriter(reader, comment.writer),
    canDelete: mayDelete(reader, comment),
  };
  if (reader.principal.kind === "account") return described;
  const nameOf = (address: string) => publicName(mentions.find(({ email }) => email === address.toLowerCase())?.name);
  const shown = (address: string) => `@${nameOf(address) || "…"}`;
  // Known addresses are replaced first, because the pattern cannot tell where an address ends if no space follows.
  const withNames = () =>
    mentions
      .toSorted((one, other) => other.email.length - one.email.length)
      .reduce(
        (text, { email }) => (email === "" ? text : text.replaceAll(`@${email}`, () => shown(email))),
        comment.text,
      )
      .replaceAll(mentionByAddress, (_, address: string) => shown(address));
  return {
    ...described,
    text: isVisitor(comment.writer) ? comment.text : withNames(),
    mentions: mentions.map(({ name }) => ({ kind: ProfileKind.PERSON, name: publicName(name) })),
  };
}

function describeAuthor(tables: TableReader, reader: Commenter, writer: Writer) {
  const author = identifyAuthor(tables, writer);
  const { kind, name, isGuest } = author;
  if (kind === CommentAuthorKind.DELETED_ACCOUNT) return author;
  if (kind === CommentAuthorKind.ACCOUNT && reader.principal.kind === "link")
    return { kind, isGuest, name: publicName(name) };
  return { ...author, isCaller: isOwnWriter(reader, writer) };
}

/** Describes an author in full, including an account's id and e-mail address. */
function identifyAuthor(tables: TableReader, writer: Writer) {
  if (isVisitor(writer)) return { kind: CommentAuthorKind.VISITOR, name: writer.visitorName, isGuest: false };
  const userId = writer.principalId;
  const person = personOf(tables, userId);
  if (person === undefined) return { kind: CommentAuthorKind.DELETED_ACCOUNT, name: "", isGuest: false };
  const { name, email } = person;
  return { kind: CommentAuthorKind.ACCOUNT, name, isGuest: isGuestId(tables, userId), userId, email };
}

/** Returns an account's name as visitors see it. Some identity providers use the e-mail address as the name. */
function publicName(name = ""): string {
  return name.includes("@") ? "" : name;
}
