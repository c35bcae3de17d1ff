import type { Action } from "@holdfast/base";
import type { LucideIcon } from "lucide-react";
import type { ReactNode } from "react";
import type { Failure } from "../../lib/failure.ts";
import type { EntryOrder } from "./model/entry-order.ts";
import type { DriveEntry } from "./model/entry.ts";
import type { Rows } from "./model/rows.ts";

/**
 * The data that `FileList` shows. `useFolderSource` provides it for a folder, and `useListing` for other requests. Rows
 * are ids, and their entries are in the drive store.
 */
export interface RowSource {
  /** The choice between list and grid is stored under it. */
  readonly viewKey: number | string;
  /** For screen readers. */
  readonly label: string;
  readonly rows: Rows;
  /** Whether an entry belongs to the list now. */
  readonly has: (id: number) => boolean;
  /** Returns the ids of a range of rows, inclusive; loads missing ones. Rows that can't be loaded are left out. */
  readonly loadIds: (firstRow: number, lastRow: number) => Promise<readonly number[]>;
  /** Describes the whole list if some pages are not loaded as rows yet. `count` is undefined while it is unknown. */
  readonly whole?: { readonly count: number | undefined; readonly loadIds: () => Promise<number[]> } | undefined;
  /** Called with the rows on or near the screen, whenever they or this function change. */
  readonly onVisible: (firstRow: number, lastRow: number) => void;
  /** Undefined if no column describes the order. */
  readonly order: EntryOrder | undefined;
  readonly sortBy: (order: EntryOrder) => void;
  /** The name of the source's default order and a function that returns to it, if no column describes that order. */
  readonly ownOrder?: { readonly title: string; readonly restore: () => void };
  readonly actions: readonly EntryAction[];
  /** The line above the rows while none is selected. */
  readonly summary: ReactNode;
  /** Controls at the start of that line. */
  readonly filters?: ReactNode;
  /** Shown if there are no rows. */
  readonly empty: ReactNode;
  /** Shown if the rows could not be loaded. */
  readonly failure: Failure | undefined;
  readonly retry: () => Promise<unknown>;
  /** The folder whose contents these are. It takes what is dropped or pasted. */
  readonly folderId?: number;
  /** If given, rows have a second line. */
  readonly infoOf?: (id: number) => RowInfo | undefined;
  /** The title of the date column. The default is "Modified". */
  readonly dateTitle?: string;
  /** Whether the rows still belong to an earlier request. */
  readonly isOutdated?: boolean;
  /** The list is one part of a page, so the details panel lies over that page. */
  readonly isEmbedded?: boolean;
  /** Called for Alt+↑, which goes to the parent folder. */
  readonly onUp?: () => void;
  /** Called for Esc, and for ↑ in the first line. */
  readonly onLeave?: () => void;
}

/** What a source knows about a row besides its entry. */
export interface RowInfo {
  /** The second line, such as the entry's folder. */
  readonly note: string;
  /** Draws that line, if it is more than text. */
  readonly drawNote?: () => ReactNode;
  /** The entry's folder, if `note` says more than that. */
  readonly place?: string;
  /** Shown and sorted by instead of the time of modification. */
  readonly atMs?: number;
  /** Shown and sorted by instead of the entry's own size. */
  readonly sizeBytes?: number;
  /** The length of a bar below the size, from 0 to 1. */
  readonly share?: number;
}

/** A list on screen. */
export interface List {
  readonly source: RowSource;
  /** Shows a file over the list, or goes to a folder. */
  readonly open: (id: number) => void;
  readonly openFolder: (id: number) => void;
  /** Asks for a new name. */
  readonly rename: (id: number) => void;
}

/** What can be done with selected entries. The menu, the bar above the list and the keys all come from these. */
export interface EntryAction {
  readonly label: string;
  readonly icon: LucideIcon;
  /** Such as "F2", "Del" or "Ctrl+X". */
  readonly shortcut?: string;
  readonly startsGroup?: boolean;
  readonly isDangerous?: boolean;
  /** If given, the bar of a selection has a button with this word. */
  readonly barWord?: string;
  /** Actions with the same value share one button in the bar, so that it keeps the focus when they alternate. */
  readonly toggle?: string;
  /** The public page of a link offers it too. */
  readonly isForVisitors?: boolean;
  /** The viewer does not offer it. */
  readonly isListOnly?: boolean;
  /** If given, each row has a button with this label instead of the one for the menu. */
  readonly rowLabel?: (name: string) => string;
  /** It is offered only if the user's role allows this on all selected entries. */
  readonly needs?: Action;
  /**
   * Whether to offer the action; by default it always is. `single` is the entry if exactly one is selected. `ids` can
   * be empty if all rows are selected.
   */
  readonly appliesTo?: (single: DriveEntry | undefined, source: RowSource, ids: readonly number[]) => boolean;
  /** Runs the action. It may return a promise. */
  readonly run: (ids: readonly [number, ...number[]], list: List, by: "key" | "pointer") => unknown;
}
