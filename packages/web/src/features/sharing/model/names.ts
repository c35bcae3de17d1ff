import { formatList } from "../../../lib/format.ts";
import { t } from "../../../lib/i18n.ts";

/** Joins the first few names of a list that has `totalCount` items: "Ada, Ben and 12 more". */
export function formatNames(firstNames: readonly string[], totalCount: number): string {
  const count = totalCount - firstNames.length;
  return formatList(count > 0 ? [...firstNames, t("{count, number} more", { count })] : firstNames);
}

const itemNamesMax = 20;

/** Names the files and folders that an action has left out. */
export function formatItemNames(items: readonly { readonly name: string }[]): string {
  return formatNames(
    items.slice(0, itemNamesMax).map(({ name }) => name),
    items.length,
  );
}
