import { must } from "@holdfast/base";
import { SortKey, type ListOrder } from "@holdfast/proto/master/v1/entries";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { useCallback, useMemo, useState, type ReactNode } from "react";
import { isRetryable } from "../../lib/failure.ts";
import { formatItems } from "../../lib/format.ts";
import { failureOf, useInfiniteQuery, useQuery, useRefetchOnChange } from "../../lib/query.ts";
import { Sheet, SheetTitle } from "../../ui/sheet.tsx";
import { useThrottled } from "../../ui/use-throttled.ts";
import { entryActions } from "./actions.ts";
import { storeEntries, useDrive } from "./drive-store.ts";
import { FileList, ViewButtons } from "./file-list.tsx";
import { comparisonOf, type EntryOrder } from "./model/entry-order.ts";
import { entryFromWire } from "./model/entry.ts";
import { idsInRange, rowsOfIds, type Rows } from "./model/rows.ts";
import type { RowInfo, RowSource } from "./row-source.ts";
import { useSelection } from "./selection-store.ts";

/** One answer of the server. */
export interface ListingPage<Cursor> {
  readonly rows: readonly (RowInfo & { readonly entry: Entry | undefined })[];
  /** Undefined on the last page. */
  readonly next?: Cursor | undefined;
  /** The number of rows on all pages, if the server knows it. With an order it does. */
  readonly totalCount?: number | undefined;
  /** The server may know more in a moment, so it is asked again. */
  readonly isIncomplete?: boolean;
}

export type WireOrder = Pick<ListOrder, "by" | "isDescending">;

interface ListingOptions<Cursor>
  extends Pick<RowSource, "viewKey" | "label" | "empty">, Partial<Pick<RowSource, "actions" | "order" | "dateTitle">> {
  /** Whatever `load` depends on. When it changes, the old rows stay until the new ones are there. */
  readonly input?: string;
  /** `cursor`: undefined for the first page. */
  readonly load: (cursor: Cursor | undefined, signal: AbortSignal, order?: WireOrder) => Promise<ListingPage<Cursor>>;
  /** `load` gets the order that the user chose. A list with more than one page needs this. */
  readonly isSortedByServer?: boolean;
  /** As if the user had chosen it. */
  readonly firstOrder?: EntryOrder | undefined;
  /** It lists entries that are in the trash. */
  readonly isTrash?: boolean;
  /** Changes are loaded only when this has ended. */
  readonly isPaused?: boolean;
  /** What the summary counts; default: "item". */
  readonly noun?: string;
  /** The name of the server's order, if no column describes it. */
  readonly orderTitle?: string;
}

export interface Listing extends RowSource {
  readonly isIncomplete: boolean;
}

const reloadEveryMs = 400;
const askAgainMs = 2000;
const sortKeys = { name: SortKey.NAME, modified: SortKey.DATE, size: SortKey.SIZE, kind: SortKey.KIND };
const unknownRows: Rows = { ...rowsOfIds([]), count: undefined };

/**
 * The source for entries from anywhere in the Drive, such as results of a search. It loads more while the user scrolls,
 * and again after changes of files. `order` describes the order in which the server sends them.
 */
export function useListing<Cursor>(options: ListingOptions<Cursor>): Listing {
  const { input = "", load, isTrash = false, isPaused = false, noun = "item", isSortedByServer, ...given } = options;
  const [chosenOrder, sortBy] = useState(options.firstOrder);
  const order = isSortedByServer === true ? chosenOrder && { ...chosenOrder, by: sortKeys[chosenOrder.by] } : undefined;
  const query = useInfiniteQuery({
    queryKey: ["listing", given.viewKey, input, order],
    initialPageParam: undefined as Cursor | undefined,
    queryFn: async ({ pageParam, signal }) => stored(await load(pageParam as Cursor | undefined, signal, order)),
    getNextPageParam: ({ next }) => next,
    placeholderData: (previous) => previous,
    retry: (_count, thrown) => isRetryable(thrown),
    retryDelay: askAgainMs,
    refetchInterval: ({ state }) => state.data?.pages.some(({ isIncomplete }) => isIncomplete) === true && askAgainMs,
  });
  useRefetchOnChange(
    { isFetching: query.isFetching || isPaused, refetch: query.refetch },
    useThrottled(
      useDrive((state) => state.changeCount),
      reloadEveryMs,
    ),
  );
  const failure = failureOf(query.error ?? query.failureReason);
  const isVoid = failure !== undefined && (query.isPlaceholderData || failure.kind === "notFound");
  const pages = isVoid ? undefined : query.data?.pages;
  const infos = useMemo(
    () => pages && new Map(pages.flatMap(({ rows }) => rows.map(({ entry, info }) => [entry.id, info]))),
    [pages],
  );
  const tick = useDrive((state) => state.tick);
  const rows = useMemo(
    () => (infos === undefined ? unknownRows : rowsNow(infos, isTrash, order ? undefined : chosenOrder)),
    [infos, isTrash, chosenOrder, tick],
  );
  const count = rows.count ?? 0;
  const { hasNextPage: hasMore, fetchNextPage } = query;
  const canLoadMore = hasMore && !query.isFetching && failure === undefined;
  const whole = useWhole(load, hasMore ? pages?.[0] : undefined, [given.viewKey, input, query.dataUpdatedAt]);
  const onVisible = useCallback(
    (_firstRow: number, lastRow: number) => {
      if (canLoadMore && lastRow >= count) void fetchNextPage();
    },
    [canLoadMore, count, fetchNextPage],
  );
  const isUncounted = whole !== undefined && whole.count === undefined;
  return {
    actions: entryActions,
    ...given,
    rows,
    has: (id) => rows.rowOf(id) !== undefined,
    loadIds: (firstRow, lastRow) => Promise.resolve(idsInRange(rows, firstRow, lastRow)),
    whole,
    onVisible,
    order: chosenOrder ?? given.order,
    sortBy,
    ...(given.orderTitle === undefined
      ? {}
      : { ownOrder: { title: given.orderTitle, restore: () => sortBy(undefined) } }),
    infoOf: (id) => infos?.get(id),
    summary: count === 0 ? "" : `${isUncounted ? "More than " : ""}${formatItems(whole?.count ?? count, noun)}`,
    failure,
    retry: query.refetch,
    isOutdated: query.isPlaceholderData,
    isIncomplete: pages?.some(({ isIncomplete }) => isIncomplete) ?? false,
  };
}

/** Puts the entries of a page into the drive store. */
function stored<Cursor>(page: ListingPage<Cursor>) {
  const rows = page.rows.map(({ entry, ...info }) => ({
    entry: entryFromWire(must(entry, "a row has its entry")),
    info,
  }));
  storeEntries(rows.map(({ entry }) => entry));
  return { ...page, rows };
}

/** For "select all" in a list that has more pages, given its first. They are loaded only for an action. */
function useWhole<Cursor>(
  load: ListingOptions<Cursor>["load"],
  first: Pick<ListingPage<Cursor>, "totalCount"> | undefined,
  key: readonly unknown[],
): RowSource["whole"] {
  const isAllSelected = useSelection(({ selection }) => selection.mode === "all");
  const counted = useQuery({
    queryKey: ["count", ...key],
    queryFn: ({ signal }) => load(undefined, signal, { by: SortKey.DATE, isDescending: false }),
    enabled: isAllSelected && first !== undefined && first.totalCount === undefined,
  });
  const loadIds = async () => {
    const ids: number[] = [];
    let cursor: Cursor | undefined;
    do {
      const { rows, next } = stored(await load(cursor, new AbortController().signal));
      ids.push(...rows.map(({ entry }) => entry.id));
      cursor = next;
    } while (cursor !== undefined);
    return ids;
  };
  return first && { count: first.totalCount ?? counted.data?.totalCount, loadIds };
}

/** Leaves out what was deleted or restored since the answer. */
function rowsNow(infos: ReadonlyMap<number, RowInfo>, isTrash: boolean, order: EntryOrder | undefined): Rows {
  const { entries } = useDrive.getState();
  const shown = [...infos].flatMap(([id, { atMs, sizeBytes }]) => {
    const entry = entries.get(id);
    if (entry === undefined || entry.trashedAtMs > 0 !== isTrash) return [];
    return { ...entry, modifiedAtMs: atMs ?? entry.modifiedAtMs, sizeBytes: sizeBytes ?? entry.sizeBytes };
  });
  if (order !== undefined) shown.sort(comparisonOf(order));
  return rowsOfIds(shown.map(({ id }) => id));
}

interface ListingSheetProps {
  readonly title: string;
  readonly source: RowSource;
  /** See `FileList`. */
  readonly listKey?: string;
  /** Shown instead of the title. */
  readonly lead?: ReactNode;
  /** Beside the title. */
  readonly buttons?: ReactNode;
}

/** A page that consists of one listing. */
export function ListingSheet({ title, lead, source, listKey, buttons }: ListingSheetProps): ReactNode {
  return (
    <Sheet
      title={`${title} · Holdfast`}
      lead={lead ?? <SheetTitle>{title}</SheetTitle>}
      actions={
        <>
          {buttons}
          <ViewButtons viewKey={source.viewKey} />
        </>
      }
    >
      <FileList key={listKey} source={source} />
    </Sheet>
  );
}
