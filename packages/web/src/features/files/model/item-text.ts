import { formatList } from "../../../lib/format.ts";
import { t } from "../../../lib/i18n.ts";

/**
 * The values for a message about items. The message shows the name of a single item, or a count as in "Moved 3 items".
 */
export type Subject = Readonly<{ count: number; name: string }>;

export function subjectOf(items: readonly { readonly name: string }[]): Subject {
  return { count: items.length, name: items[0]?.name ?? "" };
}

/** Formats a number of files and folders: "3 items". */
export function formatItemCount(count: number): string {
  return t("{count, plural, one {# item} other {# items}}", { count });
}

/** Joins the first names of a longer list and counts the rest: "Ada, Ben and 3 more". */
export function formatShortList(names: readonly string[], totalCount: number): string {
  const count = totalCount - names.length;
  return formatList(count > 0 ? [...names, t("{count, number} more", { count })] : names);
}
