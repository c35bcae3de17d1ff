import { CommentAuthorKind, type CommentAuthor, type CommentThread } from "@holdfast/proto/model/v1/comment";
import { isoTime, isoTimeIfSet } from "./output.ts";

function authorDocument(author: CommentAuthor | undefined): Record<string, unknown> | null {
  if (author === undefined) return null;
  const { kind, name, email } = author;
  if (kind === CommentAuthorKind.VISITOR) return { type: "visitor", name, email: null };
  return kind === CommentAuthorKind.ACCOUNT
    ? { type: author.isGuest ? "guest" : "account", name, email }
    : { type: "deletedAccount", name: "", email: null };
}

/** Returns a thread as `comment ls --json` prints it and `export` saves it (docs/reference/comments.md#json-format). */
export function threadDocument(thread: CommentThread): Record<string, unknown> {
  const { pin, isOnCurrentVersion, isVisibleToVisitors } = thread;
  return {
    threadId: String(thread.threadId),
    isResolved: thread.resolvedAtMs !== 0n,
    resolvedAt: isoTimeIfSet(thread.resolvedAtMs) ?? null,
    resolvedBy: authorDocument(thread.resolver),
    pin: pin === undefined ? null : { x: pin.x, y: pin.y, page: pin.page, timeMs: pin.timeMs },
    versionId: String(thread.versionId),
    versionStoredAt: isoTime(thread.versionAtMs),
    isOnCurrentVersion,
    isVisibleToVisitors,
    comments: thread.comments.map(({ commentId, author, text, mentions, createdAtMs, editedAtMs }) => ({
      commentId: String(commentId),
      author: authorDocument(author),
      text,
      mentions: mentions.map(({ email }) => email),
      createdAt: isoTime(createdAtMs),
      editedAt: isoTimeIfSet(editedAtMs) ?? null,
    })),
  };
}
