/** Finds the people who can be mentioned in a comment, and those who are notified of one. */
import { asAccount, must } from "@holdfast/base";
import {
  ListMentionablePeopleResponseSchema,
  type ListMentionablePeopleResponse,
} from "@holdfast/proto/master/v1/comments";
import { messageOf } from "@holdfast/proto/plain";
import { recipientsMax, representativesOf } from "../../activity/notifications/recipients.ts";
import type { Slices } from "../../kernel/feature.ts";
import { peopleOf } from "../../kernel/groups.ts";
import { isGuestId } from "../../kernel/guests.ts";
import { profileOf } from "../../kernel/profiles.ts";
import { isEnabledPerson, personOf, teamOf } from "../../kernel/users.ts";
import { idsIn } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { findFor } from "../../tree/access/access.ts";
import { granteesSet, shareTable } from "../../tree/access/shares.ts";
import { fold } from "../../tree/entries/collation.ts";
import { commentsOfFile, threadTable, type CommentRecord } from "../../tree/entries/comments.ts";
import { currentVersionOf } from "../../tree/versions/versions.ts";
import { commentsOf, type Commenter } from "./access.ts";

const listedPeopleMax = 20;

/** Returns whether a person has an enabled account that can see the comments on a file. */
function seesComments(tables: TableReader, userId: number, entryId: number): boolean {
  return isEnabledPerson(tables, userId) && findFor(tables, asAccount(userId), "comment", entryId) !== undefined;
}

/** Guests, and app passwords that are limited to a folder, must not learn who else has access. */
function mayListShares(tables: TableReader, { principal }: Commenter): boolean {
  return principal.kind === "account" && principal.folderId === 0 && !isGuestId(tables, principal.userId);
}

/** Returns whether the commenter may mention all of these people. Visitors cannot mention anybody. */
export function mayMention(tables: TableReader, commenter: Commenter, userIds: readonly number[]): boolean {
  const { principal, found } = commenter;
  if (userIds.length === 0) return true;
  if (principal.kind === "link") return false;
  const knownIds = mayListShares(tables, commenter) ? undefined : new Set(knownPeople(tables, commenter));
  return userIds.every((userId) => knownIds?.has(userId) !== false && seesComments(tables, userId, found.entryId));
}

/** Lists the people whom the commenter may mention, and whose name or e-mail address contains a text. */
export function* listMentionable(
  tables: TableReader,
  commenter: Commenter,
  text: string,
): Slices<ListMentionablePeopleResponse> {
  const wanted = fold(text.trim());
  const examinedIds = new Set([commenter.writer.principalId]);
  const people = [];
  const candidates = mayListShares(tables, commenter) ? peopleWithShares : knownPeople;
  for (const userId of candidates(tables, commenter)) {
    if (examinedIds.has(userId)) continue;
    examinedIds.add(userId);
    yield;
    const person = profileOf(tables, userId);
    if (person === undefined || ![person.name, person.email].some((one) => fold(one).includes(wanted))) continue;
    if (seesComments(tables, userId, commenter.found.entryId) && people.push(person) === listedPeopleMax) break;
  }
  return messageOf(ListMentionablePeopleResponseSchema, { people });
}

/** Yields the file's owner, and then everybody with a share of the file or of a folder above it, nearest first. */
function* peopleWithShares(tables: TableReader, { found }: Commenter): Generator<number> {
  yield found.ownerId;
  for (const entryId of found.sharedIds)
    for (const granteeId of idsIn(tables, granteesSet(entryId))) yield* peopleOf(tables, granteeId);
}

/**
 * Yields the people whom a commenter knows without seeing the shares: the file's owner, the people who shared it with
 * the commenter, and the people who appear in its comments.
 */
function* knownPeople(tables: TableReader, { found, writer }: Commenter): Generator<number> {
  const { entryId, ownerId, sharedIds } = found;
  yield ownerId;
  for (const sharedId of sharedIds) yield tables.get(shareTable, [sharedId, writer.principalId])?.grantedById ?? 0;
  for (const threadId of commentsOfFile(tables, entryId).threadIds) {
    const thread = must(tables.get(threadTable, [entryId, threadId]), "a listed thread exists");
    for (const comment of commentsOf(tables, entryId, thread))
      yield* [comment.writer.principalId, ...comment.mentionedUserIds];
  }
}

/** Returns the people who have written or been mentioned in a thread and can still see it, without the commenter. */
export function participantsOf(
  tables: TableReader,
  { found, writer }: Commenter,
  comments: readonly CommentRecord[],
): readonly number[] {
  const authorIds = comments.map((comment) => comment.writer.principalId);
  const userIds = new Set([...authorIds, ...comments.flatMap(({ mentionedUserIds }) => mentionedUserIds)]);
  const participantIds: number[] = [];
  for (const userId of userIds) {
    if (userId === writer.principalId || !seesComments(tables, userId, found.entryId)) continue;
    if (participantIds.push(userId) === recipientsMax) break;
  }
  return participantIds;
}

/**
 * Returns the people and groups who are notified of every comment on a file, without the commenter. This is normally the
 * owner. In a team folder it is the person who uploaded the current version, or the managers if that person has no
 * access. A visitor's comment is also reported to the creator of the link.
 */
export function responsibleFor(tables: TableReader, { found, writer, chargedUserId }: Commenter): readonly number[] {
  const { entryId, entry, ownerId } = found;
  const uploaderId = teamOf(tables, ownerId) === undefined ? undefined : currentVersionOf(tables, entry).authorId;
  const isUploaderKnown = uploaderId !== undefined && seesComments(tables, uploaderId, entryId);
  const ids = new Set(isUploaderKnown ? [uploaderId] : representativesOf(tables, ownerId));
  if (personOf(tables, chargedUserId) !== undefined) ids.add(chargedUserId);
  ids.delete(writer.principalId);
  return [...ids];
}
