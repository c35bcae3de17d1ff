/** The rule that a link gives access to an entry only for as long as its creator could create it again. */
import { includesRole, roles } from "@holdfast/base";
import { LinkState } from "@holdfast/proto/model/v1/link";
import type { EventOf } from "../../kernel/events.ts";
import { isEnabledPerson, usersTable } from "../../kernel/users.ts";
import { idPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { listOf, record, uint } from "../../store/value-codec.ts";
import { locate, type LocatedEntry } from "../places/locate.ts";
import { holderOf, mayShare, shareReaching } from "./held-shares.ts";
import { stopReason, type LinkRecord } from "./links.ts";

/** See `holdfast.events.v1.CarriedAccessSet`; key: entry id. */
export const carriedAccessTable = defineTable({
  name: "carriedAccess",
  tag: 0x9e,
  keyParts: [idPart],
  value: record<Omit<EventOf<"carriedAccessSet">, "kind" | "entryId">>({ sponsorId: uint, granteeIds: listOf(uint) }),
});

/** Returns whether a person is the sponsor of an entry's carried shares and links, and can still edit the entry. */
export function isSponsor(tables: TableReader, userId: number, found: LocatedEntry): boolean {
  if (tables.get(carriedAccessTable, [found.entryId])?.sponsorId !== userId) return false;
  const { grantees } = holderOf(tables, userId);
  // Access through a carried share does not qualify a person as a sponsor. Otherwise two people could sponsor each
  // other's access indefinitely.
  const isCarried = (entryId: number, granteeId: number) =>
    tables.get(carriedAccessTable, [entryId])?.granteeIds.includes(granteeId) === true;
  const letsEdit = (entryId: number, granteeId: number) =>
    includesRole(shareReaching(tables, found.sharedIds, entryId, granteeId)?.role ?? 0, roles.editor) &&
    !isCarried(entryId, granteeId);
  return found.sharedIds.some((entryId) => grantees.some(({ granteeId }) => letsEdit(entryId, granteeId)));
}

/** Returns whether a link's creator may still have a link to its entry, which must be outside the trash. */
export function hasCreatorAccess(
  tables: TableReader,
  { userId, isByEditor = false }: LinkRecord,
  found: LocatedEntry,
): boolean {
  return (
    mayShare(tables, userId, found, "link") ||
    (!isByEditor && isEnabledPerson(tables, userId) && isSponsor(tables, userId, found))
  );
}

/** Returns why a link gives no access to its entry, whatever its settings are. Returns undefined if it does. */
export function obstacleAtEntry(
  tables: TableReader,
  link: LinkRecord,
  found = locate(tables, link.entryId),
): LinkState | undefined {
  if (found === undefined || found.isInTrash) return LinkState.IN_TRASH;
  if (tables.get(usersTable, [found.ownerId])?.isDisabled !== false) return LinkState.OWNER_DISABLED;
  if (link.stopReason === stopReason.appPasswordRevoked) return LinkState.APP_PASSWORD_REVOKED;
  const isStopped = link.stopReason !== undefined || !hasCreatorAccess(tables, link, found);
  return isStopped ? LinkState.CREATOR_LOST_ACCESS : undefined;
}
