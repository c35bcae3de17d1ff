import { compareBytes, concatBytes, encodeUtf8, type FileKind } from "@holdfast/base";
import { SortKey, type ListOrder } from "@holdfast/proto/master/v1/entries";
import type { Slices } from "../../kernel/feature.ts";
import { oldestFirstKey } from "../../store/time-key.ts";
import { childSortKey } from "../../tree/entries/collation.ts";
import { entryKind } from "../../tree/entries/entries.ts";

/** The values by which a list can be sorted. */
export interface SortedRow {
  readonly entryId: number;
  readonly name: string;
  readonly kind: FileKind;
  readonly dateMs: number;
  readonly sizeBytes: number;
}

/** The result of `sortedPage`. */
export interface SortedPage {
  readonly entryIds: readonly number[];
  /** The sort key of each entry. */
  readonly keys: readonly Uint8Array[];
  readonly cursor: Uint8Array;
  readonly totalCount: number;
}

/**
 * Returns one page of a list, sorted in an order that has no index. The function reads all rows, but keeps at most two
 * pages in memory. `rows` may produce undefined, only to let the query be paused there. The cursor is the sort key of
 * the page's last row, so it stays valid even if that row is deleted. The last page has an empty cursor.
 */
export function* sortedPage(
  rows: Iterable<SortedRow | undefined>,
  { order, cursor, limit }: { readonly order: ListOrder; readonly cursor: Uint8Array; readonly limit: number },
): Slices<SortedPage> {
  let best: { readonly key: Uint8Array; readonly entryId: number }[] = [];
  // Keeping one additional row shows whether another page follows.
  const sortedAndCut = () => best.sort((one, other) => compareBytes(one.key, other.key)).slice(0, limit + 1);
  let lastUsefulKey: Uint8Array | undefined;
  let totalCount = 0;
  for (const row of rows) {
    yield;
    if (row === undefined) continue;
    totalCount++;
    const key = sortKeyOf(row, order);
    const isAfterPage = lastUsefulKey !== undefined && compareBytes(key, lastUsefulKey) > 0;
    if (isAfterPage || compareBytes(key, cursor) <= 0) continue;
    best.push({ key, entryId: row.entryId });
    if (best.length <= 2 * limit) continue;
    best = sortedAndCut();
    lastUsefulKey = best.at(-1)?.key;
  }
  best = sortedAndCut();
  const page = best.slice(0, limit);
  const last = best.length > limit ? page.at(-1) : undefined;
  const keys = page.map(({ key }) => key);
  return { entryIds: page.map(({ entryId }) => entryId), keys, cursor: last?.key ?? new Uint8Array(0), totalCount };
}

/** Returns a row's sort key. The first byte is never inverted, so folders come before files in both directions. */
function sortKeyOf(row: SortedRow, { by, isDescending }: ListOrder): Uint8Array {
  const group = Uint8Array.of(row.kind === "folder" ? 0 : 1);
  const value = by === SortKey.DATE ? row.dateMs : by === SortKey.SIZE ? row.sizeBytes : undefined;
  const key = concatBytes(
    value === undefined
      ? [group, encodeUtf8(by === SortKey.KIND ? row.kind : ""), childSortKey({ ...row, kind: entryKind.file })]
      : [group, oldestFirstKey(value, row.entryId)],
  );
  return isDescending ? key.map((byte, at) => (at === 0 ? byte : ~byte)) : key;
}
