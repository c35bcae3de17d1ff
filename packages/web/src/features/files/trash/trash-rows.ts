import { dayMs, safeInteger } from "@holdfast/base";
import type { ListTrashResponse } from "@holdfast/proto/drive/v1/drive";
import type { TrashOrigin } from "@holdfast/proto/master/v1/entries";
import { formatFolderPath } from "../../../lib/format.ts";
import { t } from "../../../lib/i18n.ts";
import { nameOf } from "../../../lib/profile-words.ts";
import { nowMs } from "../../../lib/time.ts";
import { useChrome } from "../../../ui/chrome-store.ts";
import type { ListingPage } from "../list/listing.tsx";

/**
 * Converts a page of the trash to rows. Each row's note says who deleted the item, when it expires and where it came
 * from. In a team folder's trash (`isOfTeam`) all items have the same owner, so the notes omit the owner.
 */
export function pageOf(page: ListTrashResponse, isOfTeam: boolean): ListingPage<Uint8Array> {
  const isExpiring = (page.retentionDays ?? 0) > 0;
  return {
    rows: page.entries.map((entry, row) => {
      const origin = page.origins[row];
      const expiry = isExpiring ? [expiryText(safeInteger(page.expiresAtMs[row] ?? 0n))] : [];
      const people = origin === undefined ? [] : peopleTexts(origin, isOfTeam);
      const location = origin === undefined ? [] : [originText(origin)];
      return {
        entry,
        note: [...people, ...expiry, ...location].join(" · "),
        place: [...people, ...location].join(" · "),
        atMs: safeInteger(entry.trashedAtMs),
      };
    }),
    next: page.cursor.length > 0 ? page.cursor : undefined,
    totalCount: page.totalCount,
  };
}

/** Says how long an item stays in the trash. The server sends 0 if a pinned version prevents the item from expiring. */
function expiryText(expiresAtMs: number): string {
  if (expiresAtMs === 0) return t("kept because it has a pinned version");
  const days = Math.round((expiresAtMs - nowMs()) / dayMs);
  return days < 1 ? t("less than a day left") : t("{days, plural, one {# day} other {# days}} left", { days });
}

/** Says who deleted an item and who owns it. The list is empty if the user deleted their own item. */
function peopleTexts({ trashedBy, owner }: TrashOrigin, isOfTeam: boolean): string[] {
  const texts: string[] = [];
  if (trashedBy?.email === useChrome.getState().email) texts.push(t("deleted by you"));
  else if (trashedBy !== undefined) texts.push(t("deleted by {name}", { name: nameOf(trashedBy) }));
  if (owner !== undefined && !isOfTeam) texts.push(t("owned by {name}", { name: nameOf(owner) }));
  return texts;
}

/** Describes the folder that an item was deleted from. The path is empty if that folder no longer exists. */
function originText({ path, owner }: TrashOrigin): string {
  if (path !== "") return t("from {folder}", { folder: formatFolderPath(path) });
  return owner === undefined
    ? t("original folder deleted, will be restored to My files")
    : t("original folder deleted");
}
