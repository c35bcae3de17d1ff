import { safeInteger } from "@holdfast/base";
import { CommentAuthorKind, type CommentAuthor, type CommentThread } from "@holdfast/proto/model/v1/comment";
import { t } from "../../../lib/i18n.ts";
import { nameOf } from "../../../lib/profile-words.ts";
import { pinFromWire, type Pin } from "./pins.ts";

/** A comment with its replies. */
export interface Thread extends Omit<CommentThread, "pin"> {
  readonly id: number;
  readonly pin: Pin | undefined;
  /** The number that identifies the thread's pin in the viewer. It does not change when other threads are resolved. */
  readonly pinNumber: number;
  readonly isResolved: boolean;
}

/** Converts the threads of a file from the protocol, and numbers their pins. */
export function threadsFromWire(threads: readonly CommentThread[]): Thread[] {
  let pinCount = 0;
  return threads.map((thread) => {
    const pin = pinFromWire(thread.pin);
    if (pin !== undefined && pin.kind !== "page") pinCount++;
    return {
      ...thread,
      id: safeInteger(thread.threadId),
      pin,
      pinNumber: pinCount,
      isResolved: thread.resolvedAtMs > 0n,
    };
  });
}

/** Returns the name of a comment's author. */
export function authorName(author: CommentAuthor | undefined): string {
  if (author === undefined || author.kind === CommentAuthorKind.DELETED_ACCOUNT) return nameOf(undefined);
  // Visitors are not told the e-mail address of an account that has no name.
  if (author.name === "" && author.email === "") return author.isGuest ? t("Guest") : t("Team member");
  return nameOf(author);
}

/** Whether the author is a visitor of a public link. Visitors can enter any name, so their names must be marked. */
export function isVisitor(author: CommentAuthor | undefined): boolean {
  return author?.kind === CommentAuthorKind.VISITOR;
}

/** Like `authorName`, but adds "(visitor)" to a visitor's name. Use it where the name has no badge. */
export function markedName(author: CommentAuthor | undefined): string {
  return isVisitor(author) ? t("{name} (visitor)", { name: authorName(author) }) : authorName(author);
}
