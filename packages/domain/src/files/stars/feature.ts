import { create } from "@bufbuild/protobuf";
import { asAccount, ok, phrase, type AccountPrincipal } from "@holdfast/base";
import { ListStarredResponseSchema, type ListStarredResponse } from "@holdfast/proto/master/v1/personal_lists";
import { starredIds, starsTable } from "../../changes/entries/stars.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import { aboutFiles, defineCommand, defineEvent, defineQuery, type Slices } from "../../kernel/feature.ts";
import { decided, invalid, refuse, unchanged } from "../../kernel/refusals.ts";
import { ownAccount } from "../../kernel/resources.ts";
import { userName } from "../../kernel/users.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { aliveEntry, anyEntry, findFor, ownView, type View } from "../../tree/access/access.ts";
import { entryName } from "../../tree/entries/entry-names.ts";
import { entryWithFolderPath } from "../../tree/listings/shown.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";

/** The maximum number of items that one account can star, including items in the trash. */
export const starsMax = 1000;

function decideSetStar(
  tables: TableReader,
  { isStarred }: { readonly isStarred: boolean },
  { account, found }: { readonly account: AccountPrincipal; readonly found: LocatedEntry },
): DecideResult {
  const { userId } = account;
  const { entryId } = found;
  const isTop =
    entryId === account.folderId || (found.ancestorIds.length === 0 && !found.isInTrash && found.ownerId === userId);
  if (isTop) return invalid(phrase("The root folder can't be starred."));
  const entryIds = starredIds(tables, userId);
  if (entryIds.includes(entryId) === isStarred) return unchanged;
  const event = { kind: "starChanged", userId, entryId, isStarred } as const;
  if (!isStarred || entryIds.length < starsMax) return decided(event);
  // If the account has reached its limit, the oldest star on a deleted or inaccessible entry is removed to make room.
  const goneId = entryIds.findLast((id) => findFor(tables, asAccount(userId), "read", id) === undefined);
  if (goneId !== undefined)
    return ok({ events: [{ ...event, entryId: goneId, isStarred: false }, event], outcome: {} });
  return refuse(
    "precondition",
    phrase("You can star at most {limit} items, including those in the trash. Remove a star first.", {
      limit: starsMax,
    }),
  );
}

function evolveStarChanged(tables: Tables, { userId, entryId, isStarred }: EventOf<"starChanged">): void {
  const others = starredIds(tables, userId).filter((id) => id !== entryId);
  const entryIds = isStarred ? [entryId, ...others] : others;
  if (entryIds.length === 0) tables.delete(starsTable, [userId]);
  else tables.set(starsTable, [userId], { entryIds });
}

/** Deletes an account's stars. */
export function forgetStars(tables: Tables, userId: number): void {
  tables.delete(starsTable, [userId]);
}

function* listStarred(tables: TableReader, account: AccountPrincipal, view: View): Slices<ListStarredResponse> {
  const answer = create(ListStarredResponseSchema);
  for (const entryId of starredIds(tables, account.userId)) {
    yield;
    const found = entryWithFolderPath(tables, view, entryId);
    if (found !== undefined) answer.entries.push(found);
    else if (findFor(tables, account, "read", entryId)?.isInTrash === true)
      answer.trashedEntryIds.push(BigInt(entryId));
  }
  return answer;
}

/**
 * Starred files and folders. A star is stored with the account and does not change the entry, so anybody who may read
 * an entry can star it.
 */
export const starsFeature = [
  defineCommand("setStar", {
    onFullDisk: ({ isStarred }) => (isStarred ? "refuse" : "allow"),
    identify: ({ entryId, isStarred }) => [entryId, isStarred],
    access: ({ entryId, isStarred }) => ({
      account: ownAccount,
      found: (isStarred ? aliveEntry : anyEntry)("read", entryId),
    }),
    decide: decideSetStar,
  }),

  defineEvent("starChanged", {
    ...aboutFiles,
    audit: "none",
    evolve: evolveStarChanged,
    describe: ({ userId, entryId, isStarred }, tables) =>
      `${userName(tables, userId)} ${isStarred ? "starred" : "unstarred"} ${entryName(tables, entryId)}`,
    changes: ({ userId }) => [{ kind: "personalList", userId, list: "starred" }],
    activity: [],
  }),

  defineQuery("listStarred", {
    access: () => ({ account: ownAccount, view: ownView }),
    answer: (tables, { isIdsOnly }, { account, view }) =>
      isIdsOnly
        ? create(ListStarredResponseSchema, { entryIds: starredIds(tables, account.userId).map(BigInt) })
        : listStarred(tables, account, view),
    files: ({ entries }) => entries.map(({ entry }) => entry),
  }),
];
