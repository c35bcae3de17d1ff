import { dayMs, safeInteger } from "@holdfast/base";
import type { ListTrashResponse } from "@holdfast/proto/drive/v1/drive";
import type { TrashOrigin } from "@holdfast/proto/master/v1/entries";
import { formatFolderPath, formatItems } from "../../../lib/format.ts";
import { nameFor, nameOf } from "../../../lib/profile-words.ts";
import { nowMs } from "../../../lib/time.ts";
import { useChrome } from "../../../ui/chrome-store.ts";
import type { ListingPage } from "../listing.tsx";

/**
 * Turns a page of the trash into rows, each with a note on who deleted the item, when it expires and where it came from.
 * In the trash of a team folder (`isOfTeam`) all items have the same owner, so the notes omit it.
 */
export function pageOf(page: ListTrashResponse, isOfTeam: boolean): ListingPage<Uint8Array> {
  const people = page.origins.map((origin) => peopleText(isOfTeam ? { ...origin, owner: undefined } : origin));
  const isExpiring = (page.retentionDays ?? 0) > 0;
  return {
    rows: page.entries.map((entry, row) => {
      const origin = originText(page.origins[row]);
      const expiry = isExpiring ? `${expiryText(safeInteger(page.expiresAtMs[row] ?? 0n))} · ` : "";
      const who = people[row] ?? "";
      return { entry, note: who + expiry + origin, place: who + origin, atMs: safeInteger(entry.trashedAtMs) };
    }),
    next: page.cursor.length > 0 ? page.cursor : undefined,
    totalCount: page.totalCount,
  };
}

function expiryText(expiresAtMs: number): string {
  if (expiresAtMs === 0) return "stays for its pinned version";
  const days = Math.round((expiresAtMs - nowMs()) / dayMs);
  return days < 1 ? "less than a day left" : `${formatItems(days, "day")} left`;
}

/** Says who deleted an item and who owns it, followed by a separator. It is empty if the user is both. */
function peopleText({ trashedBy, owner }: Partial<TrashOrigin> = {}): string {
  const deleter = trashedBy === undefined ? "" : `deleted by ${nameFor(trashedBy, useChrome.getState().email)} · `;
  return `${deleter}${owner === undefined ? "" : `belongs to ${nameOf(owner)} · `}`;
}

/** Describes the former folder of an entry. */
function originText(origin: TrashOrigin | undefined): string {
  if (origin === undefined) return "";
  if (origin.path === "" && origin.owner !== undefined) return "its folder is gone";
  return origin.path === "" ? "its folder is gone · goes back to My files" : `from ${formatFolderPath(origin.path)}`;
}
