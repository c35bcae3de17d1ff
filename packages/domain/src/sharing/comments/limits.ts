/**
 * The limits on comments. A comment uses the metadata allowance of its author, never that of the file's owner. A
 * visitor's comment uses a small, separate part of the allowance of the link's creator.
 */
import { commentLimits, judgeAccess, phrase, utf8Length } from "@holdfast/base";
import { isGuest } from "../../kernel/guests.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { commentsOfFile, commentUsageOf, type CommentRecord } from "../../tree/entries/comments.ts";
import { metadataBytesMaxOf, metadataBytesOf } from "../../tree/usage/account-limits.ts";
import { rowBytes } from "../../tree/usage/metadata-bytes.ts";
import type { Commenter } from "./access.ts";

/** An account or a link can make `burstMax` changes at once, and then one change per `intervalMs`. */
export const commentRate = { intervalMs: 3000, burstMax: 100 } as const;
/** Commenters and visitors can fill only this part of a file's limits, so that its editors can still comment. */
const nonEditorsPart = 0.8;
/** The most that the comments of one account may use, however large its metadata allowance is. */
const accountBytesMax = 50_000_000;
/** Any user can create guests, so the limit for a guest is much lower. */
const guestBytesMax = 1_000_000;
/** The visitors of all of an account's links may use this part of its allowance. One link may use half as much. */
const visitorsPart = 0.2;

/** Returns the size with which a comment counts against the limits, in bytes. */
export function commentBytes({ text, writer }: Pick<CommentRecord, "text" | "writer">): number {
  return rowBytes + utf8Length(text) + utf8Length(writer.visitorName);
}

/** Returns a refusal if an account, or the visitors of a link together, have changed comments too quickly. */
export function checkRate(tables: TableReader, { writer }: Commenter, atMs: number): Refused | undefined {
  const { intervalMs, burstMax } = commentRate;
  if (commentUsageOf(tables, writer.principalId).busyUntilMs + intervalMs <= atMs + burstMax * intervalMs)
    return undefined;
  return refuse("tooBusy", phrase("Too many comments were sent in a short time. Wait a minute and try again."));
}

/** Returns a refusal if this many additional comments and bytes would exceed the limits of the file or the writer. */
export function checkRoom(
  tables: TableReader,
  commenter: Commenter,
  more: { readonly commentCount: number; readonly bytes: number },
): Refused | undefined {
  if (more.bytes <= 0) return undefined;
  const { found, principal } = commenter;
  const { commentCount, bytes } = commentsOfFile(tables, found.entryId);
  const part = judgeAccess(principal, "edit", found) === "allowed" ? 1 : nonEditorsPart;
  const isTooMany = more.commentCount > 0 && commentCount + more.commentCount > part * commentLimits.fileCommentsMax;
  if (isTooMany || bytes + more.bytes > part * commentLimits.fileBytesMax)
    return refuse(
      "quotaExceeded",
      phrase("This file has reached its limit of comments. Ask its owner to delete some of them."),
    );
  if (more.bytes <= bytesLeftFor(tables, commenter)) return undefined;
  return refuse(
    "quotaExceeded",
    principal.kind === "link"
      ? phrase("This link has reached its limit of comments. Ask the person who sent you the link.")
      : phrase(
          "Your account has reached its limit of comments. Delete some of your comments, or free up metadata on the Storage page.",
        ),
  );
}

function bytesLeftFor(tables: TableReader, { principal, chargedUserId }: Commenter): number {
  const user = tables.get(usersTable, [chargedUserId]);
  if (user === undefined) return 0;
  const allowanceBytes = metadataBytesMaxOf(user);
  const bytesMax = Math.min(allowanceBytes, isGuest(user) ? guestBytesMax : accountBytesMax);
  const usage = commentUsageOf(tables, chargedUserId);
  const ofAccount = Math.min(allowanceBytes - metadataBytesOf(tables, chargedUserId), bytesMax - usage.bytes);
  if (principal.kind === "account") return ofAccount;
  const ofAllLinks = visitorsPart * bytesMax - usage.visitorBytes;
  const ofLink = (visitorsPart / 2) * bytesMax - commentUsageOf(tables, principal.linkId).bytes;
  return Math.min(ofAccount, ofAllLinks, ofLink);
}
