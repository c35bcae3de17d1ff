import { useLayoutEffect, useMemo, useRef, useState, type ReactNode, type RefObject } from "react";
import { useRevealedRow, useVanishedRows } from "../files/grid/file-grid.tsx";
import { useElementWidth } from "../files/grid/use-element-width.ts";
import { useGridKeyboard } from "../files/grid/use-grid-keyboard.ts";
import { useListFocus } from "../files/grid/use-list-focus.ts";
import type { List } from "../files/list/row-source.ts";
import type { Rows } from "../files/model/rows.ts";
import { isSelected, selectedCount } from "../files/model/selection.ts";
import { useSelection } from "../files/selection-store.ts";
import type { Photo } from "./loaded-photos.ts";
import { DayHeading, PhotoTile } from "./photo-tile.tsx";
import styles from "./photos.module.css";
import { bottomOf, headingPx, layOut, lineNumberOf, rowBeside, type Line } from "./timeline-layout.ts";
import { usePhotoPointer } from "./use-photo-pointer.ts";

/** Lines are also rendered this far above and below the screen. */
const sparePx = 400;

interface PhotoGridProps {
  readonly list: List;
  readonly isViewing: boolean;
  /** The photos of the list's rows. */
  readonly photos: readonly Photo[];
  /** Whether the rows begin in the middle of the timeline. */
  readonly hasNewer: boolean;
}

/** Shows photos under headings for their days. Like `FileGrid`, it renders only the lines near the screen. */
export function PhotoGrid({ list, isViewing, photos, hasNewer }: PhotoGridProps): ReactNode {
  const { rows, onVisible, label, empty } = list.source;
  const selection = useSelection((state) => state.selection);
  const grid = useRef<HTMLDivElement>(null);
  const widthPx = useElementWidth(grid);
  const lines = useMemo(() => (widthPx === 0 ? [] : layOut(photos, widthPx)), [photos, widthPx]);
  const { topPx, onScroll } = useScrollPosition(grid, lines, rows, hasNewer);
  const isShown = (line: Line, marginPx: number) =>
    bottomOf(line) > topPx - marginPx && line.topPx < topPx + innerHeight + marginPx;
  // A jump leaves room for a heading. A line that shows only there does not count, or each return would move up.
  const visible = lines.flatMap((line) => (isShown(line, -headingPx) ? line.tiles : []));
  const firstRow = visible[0]?.row ?? 0;
  useLayoutEffect(() => onVisible(firstRow, firstRow + visible.length), [onVisible, firstRow, visible.length]);
  const focusRow = selection.focusId === undefined ? undefined : rows.rowOf(selection.focusId);
  const tabRow = focusRow ?? firstRow;
  const tabLine = lineNumberOf(lines, tabRow);
  const takeFocus = useListFocus(grid);
  const goToRow = (row: number) => {
    showLine(grid.current, lines[lineNumberOf(lines, row)]);
    takeFocus();
  };
  useVanishedRows(list.source, focusRow);
  useRevealedRow(list.source, goToRow);
  const beside = (step: 1 | -1) => (focusRow === undefined ? tabRow : rowBeside(lines, tabRow, step));
  const moves = { ArrowUp: beside(-1), ArrowDown: beside(1) };
  const count = photos.length;
  useGridKeyboard({
    list,
    count,
    focusRow,
    tabRow,
    columns: count,
    moves,
    goToRow,
    pageRows: visible.length,
    isViewing,
  });
  const handlers = usePhotoPointer(list, grid);
  const drawLine = ({ topPx: top, heightPx: height, tiles }: Line, number: number) => (
    <div key={tiles[0]?.photo.id} role="row" aria-rowindex={number + 1} className={styles.line} style={{ top, height }}>
      {tiles.flatMap(({ day, ...tile }) => [
        day && <DayHeading key={-tile.photo.id} day={day} leftPx={tile.leftPx} />,
        <PhotoTile
          key={tile.photo.id}
          {...tile}
          isSelected={isSelected(selection, tile.photo.id)}
          isTabStop={tile.row === tabRow}
        />,
      ])}
    </div>
  );
  return (
    <div
      ref={grid}
      className={styles.grid}
      role="grid"
      tabIndex={-1}
      aria-label={label}
      aria-multiselectable
      aria-rowcount={-1}
      data-selecting={selectedCount(selection, count) > 0}
      onScroll={onScroll}
      {...handlers}
    >
      {count === 0 ? (
        <div role="row">
          <div role="gridcell">{empty}</div>
        </div>
      ) : (
        <div
          role="rowgroup"
          className={styles.canvas}
          style={{ height: `calc(100% + ${(lines.at(-1)?.topPx ?? 0) - headingPx}px)` }}
        >
          {lines.flatMap((line, number) =>
            isShown(line, sparePx) || number === tabLine ? drawLine(line, number) : [],
          )}
        </div>
      )}
    </div>
  );
}

/** Scrolls as little as necessary to show a line and its headings. */
function showLine(area: HTMLElement | null, line: Line | undefined): void {
  if (area === null || line === undefined) return;
  area.scrollTop = Math.min(line.topPx - headingPx, Math.max(area.scrollTop, bottomOf(line) - area.clientHeight));
}

/**
 * Follows the scroll position. When the lines change, the photos on the screen stay in place, except at the very top of
 * the timeline, where new photos should come into view.
 */
function useScrollPosition(grid: RefObject<HTMLElement | null>, lines: readonly Line[], rows: Rows, hasNewer: boolean) {
  const [view, setView] = useState({ lines, hasNewer, topPx: 0, shiftPx: 0 });
  // The position is adjusted during the render, so that the wrong lines are never drawn or reported as visible.
  if (view.lines !== lines) {
    const rowIn = ({ tiles }: Line) => tiles.map(({ photo }) => rows.rowOf(photo.id)).find((row) => row !== undefined);
    const before = view.lines.find((line) => bottomOf(line) > view.topPx + 2 && rowIn(line) !== undefined);
    const after = before && lines[lineNumberOf(lines, rowIn(before) ?? 0)];
    const isAnchored = before !== undefined && after !== undefined && (view.topPx > 0 || view.hasNewer);
    const shiftPx = isAnchored ? after.topPx - before.topPx : 0;
    setView({ lines, hasNewer, topPx: lines.length === 0 ? 0 : view.topPx + shiftPx, shiftPx });
  }
  useLayoutEffect(() => {
    if (view.shiftPx !== 0) grid.current?.scrollTo({ top: view.topPx });
  }, [view.lines]);
  return { topPx: view.topPx, onScroll: () => setView((known) => ({ ...known, topPx: grid.current?.scrollTop ?? 0 })) };
}
