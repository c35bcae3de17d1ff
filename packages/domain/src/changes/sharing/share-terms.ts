/** Compares a request to share with the share that a grantee already has. */
import { includesRole, roles } from "@holdfast/base";
import { ShareMode } from "@holdfast/proto/master/v1/shares";
import type { Role } from "@holdfast/proto/model/v1/model";
import type { CommandOf } from "../../kernel/commands.ts";
import type { TableReader } from "../../store/tables.ts";
import { isShareSuspended, mayShare } from "../../tree/access/held-shares.ts";
import type { ShareRecord } from "../../tree/access/shares.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";

export interface ShareRequest extends Pick<
  CommandOf<"setShares">,
  "granteeIds" | "granteeNames" | "role" | "expiresAtMs" | "message" | "selectionId" | "mode"
> {
  /** Set if the user may only invite guests. `checkGuestLimits` keeps an editor from making a guest a manager. */
  readonly isByEditor?: true;
}

/** Whether a request that only adds access would lower a share or end it sooner. A suspended share gives no access. */
export function wouldReduce(
  tables: TableReader,
  entryId: number,
  share: ShareRecord | undefined,
  { mode, role, expiresAtMs }: ShareRequest,
): boolean {
  if (mode !== ShareMode.ADD || share === undefined || isShareSuspended(tables, entryId, share)) return false;
  const endsSooner = Boolean(expiresAtMs) && Number(expiresAtMs) < (share.expiresAtMs || Infinity);
  return endsSooner || !includesRole(role || share.role, share.role);
}

/** Returns the role and the expiry date that a grantee has after a request. */
export function termsFor(
  tables: TableReader,
  entryId: number,
  share: ShareRecord | undefined,
  request: ShareRequest,
): { readonly role: Role; readonly expiresAtMs: number } {
  const present = { role: share?.role ?? roles.viewer, expiresAtMs: share?.expiresAtMs ?? 0 };
  if (wouldReduce(tables, entryId, share, request)) return present;
  return { role: request.role || present.role, expiresAtMs: request.expiresAtMs ?? present.expiresAtMs };
}

/** Whether a request has no message, and only repeats a share that needs no confirmation. */
export function isUnchanged(
  tables: TableReader,
  found: LocatedEntry,
  share: ShareRecord | undefined,
  { role, expiresAtMs, isByEditor, message }: ShareRequest,
): boolean {
  if (message !== undefined || share?.role !== role || share.isByEditor !== isByEditor) return false;
  // Sharing the item itself makes the share outlast its albums.
  if (share.albumIds !== undefined) return false;
  if (expiresAtMs !== undefined && expiresAtMs !== (share.expiresAtMs ?? 0)) return false;
  return isByEditor ? !isShareSuspended(tables, found.entryId, share) : !needsConfirmation(tables, found, share);
}

/**
 * Returns whether a share needs to be confirmed, because it was granted by a former manager or suspended by a restore.
 * Granting the same share again confirms it.
 */
function needsConfirmation(tables: TableReader, found: LocatedEntry, share: ShareRecord): boolean {
  return !mayShare(tables, share.grantedById, found) || isShareSuspended(tables, found.entryId, share);
}
