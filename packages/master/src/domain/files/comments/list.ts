/** Describes a file's comments for one reader. Visitors are never given e-mail addresses or the ids of accounts. */
import { ListCommentsResponseSchema, type ListCommentsResponse } from "@holdfast/proto/master/v1/comments";
import { CommentAuthorKind } from "@holdfast/proto/model/v1/comment";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import { messageOf } from "@holdfast/proto/plain";
import type { Slices } from "../../kernel/feature.ts";
import { profileOf } from "../../kernel/profiles.ts";
import { isGuestId } from "../../kernel/guests.ts";
import { personOf } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { mayReadHistory } from "../tree/access.ts";
import { commentsOfFile, type Writer } from "../tree/comments.ts";
import { readVersion } from "../tree/versions.ts";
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

/** The query yields to other work after this many comments. */
const sliceComments = 100;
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
  let readCount = 0;
  for (const threadId of ids) {
    const thread = visibleThread(tables, reader, threadId);
    if (thread !== undefined) threads.push(describeThread(tables, reader, thread));
    readCount += thread?.commentIds.length ?? 1;
    if (readCount < sliceComments) continue;
    readCount = 0;
    yield;
  }
  return messageOf(ListCommentsResponseSchema, { threads });
}

function describeThread(tables: TableReader, reader: Commenter, thread: Thread) {
  const { found, principal } = reader;
  const { pin, versionId, resolvedAtMs, resolver } = thread;
  const comments = commentsOf(tables, found.entryId, thread);
  const isOnCurrentVersion = versionId === found.entry.versionId;
  const hasOlderVersion = mayReadHistory(principal, found) && readVersion(tables, versionId)?.entryId === found.entryId;
  return {
    ...thread,
    comments: comments.map((comment) => describeComment(tables, reader, comment)),
    pin: (pin.x ?? pin.page ?? pin.timeMs) === undefined ? undefined : pin,
    isOnCurrentVersion,
    canOpenVersion: isOnCurrentVersion || hasOlderVersion,
    resolver: resolvedAtMs === 0 ? undefined : describeAuthor(tables, reader, resolver),
    isVisibleToVisitors: thread.linkId !== 0,
    canResolve: mayResolve(reader, comments),
  };
}

function describeComment(tables: TableReader, reader: Commenter, comment: Comment) {
  const mentions = comment.mentionedUserIds.flatMap((id) => profileOf(tables, id) ?? []);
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
  const isCaller = isOwnWriter(reader, writer);
  if (isVisitor(writer)) return { kind: CommentAuthorKind.VISITOR, name: writer.visitorName, isCaller };
  const person = personOf(tables, writer.userId);
  if (person === undefined) return { kind: CommentAuthorKind.DELETED_ACCOUNT };
  const account = { kind: CommentAuthorKind.ACCOUNT, isGuest: isGuestId(tables, writer.userId) };
  if (reader.principal.kind === "link") return { ...account, name: publicName(person.name) };
  return { ...account, name: person.name, userId: writer.userId, email: person.email, isCaller };
}

/** Returns an account's name as visitors see it. Some identity providers use the e-mail address as the name. */
function publicName(name = ""): string {
  return name.includes("@") ? "" : name;
}
