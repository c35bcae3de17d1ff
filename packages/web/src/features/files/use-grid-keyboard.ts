import { useRef, type KeyboardEvent } from "react";
import { nowMs } from "../../lib/time.ts";
import { undo } from "../../ui/toast-store.ts";
import { useDrive } from "./drive-store.ts";
import { clear, focusOn, selectAll, selectForMenu, selectOnly, selectRange, toggle } from "./model/selection.ts";
import { emptyTypeAhead, findTyped, withLetter } from "./model/type-ahead.ts";
import type { List, RowSource } from "./row-source.ts";
import { actionsFor, openSelectionMenu, withSelected } from "./selected-entries.ts";
import { changeSelection, toggleDetails, useSelection } from "./selection-store.ts";

interface GridKeyboard {
  readonly list: List;
  readonly count: number;
  /** -1 if no row has the focus. */
  readonly focusRow: number;
  /** Entries per line; 1 in a list. */
  readonly columns: number;
  /** Rows that fit on the screen. */
  readonly pageRows: number;
  readonly goToRow: (row: number) => void;
}

/** Handles keys of the grid. They only work while the grid has the focus, as WCAG 2.1.4 requires. */
export function useGridKeyboard(grid: GridKeyboard): (event: KeyboardEvent) => void {
  const typed = useRef(emptyTypeAhead);
  return (event) => {
    const isButtonKey = event.target instanceof HTMLButtonElement && ["Enter", " "].includes(event.key);
    if (event.target instanceof HTMLInputElement || isButtonKey) return;
    const isHandled =
      moveKey(grid, event) || listKey(grid, event) || actionKey(grid.list, event) || letterKey(grid, event, typed);
    if (isHandled) event.preventDefault();
  };
}

function moveKey(grid: GridKeyboard, event: KeyboardEvent): boolean {
  if (event.altKey || grid.count === 0) return false;
  const last = grid.count - 1;
  const from = Math.max(0, grid.focusRow);
  const step = grid.focusRow < 0 ? 0 : grid.columns;
  const isInLastLine = Math.floor(from / grid.columns) === Math.floor(last / grid.columns);
  const targets: Readonly<Record<string, number>> = {
    ArrowDown: isInLastLine ? from : Math.min(last, from + step),
    ArrowUp: from < grid.columns ? from : from - step,
    ...(grid.columns > 1 ? { ArrowRight: Math.min(last, from + 1), ArrowLeft: Math.max(0, from - 1) } : {}),
    Home: 0,
    End: last,
    PageDown: Math.min(last, from + grid.pageRows),
    PageUp: Math.max(0, from - grid.pageRows),
  };
  const row = targets[event.key];
  if (row === undefined) return false;
  const { onLeave } = grid.list.source;
  if (onLeave !== undefined && event.key === "ArrowUp" && from < grid.columns && !event.shiftKey) onLeave();
  else void arriveAt(grid, row, event.shiftKey ? "extend" : event.ctrlKey || event.metaKey ? "focus" : "select");
  return true;
}

/** Moves to a row; loads its page first if necessary. */
async function arriveAt(grid: GridKeyboard, row: number, how: "select" | "extend" | "focus"): Promise<void> {
  grid.goToRow(row);
  const { source } = grid.list;
  const id = source.rows.idAt(row) ?? (await source.loadIds(row, row))[0];
  if (id === undefined) return;
  if (how === "extend") await extendTo(source, row, id);
  else changeSelection((selection) => (how === "focus" ? focusOn(selection, id) : selectOnly(id)));
  grid.goToRow(row);
}

/** Selects all rows from the anchor to this one. */
export async function extendTo(source: RowSource, row: number, id: number): Promise<void> {
  const { anchorId } = useSelection.getState().selection;
  const anchorRow = anchorId === undefined ? row : (source.rows.rowOf(anchorId) ?? row);
  const ids = await source.loadIds(Math.min(anchorRow, row), Math.max(anchorRow, row));
  changeSelection((selection) => selectRange(selection, ids, id));
}

function listKey(grid: GridKeyboard, event: KeyboardEvent): boolean {
  const { selection } = useSelection.getState();
  const { focusId } = selection;
  const { source, open } = grid.list;
  const isCommand = event.ctrlKey || event.metaKey;
  const key = event.key;
  if (key === "ArrowUp" && event.altKey) source.onUp?.();
  else if (key === "Enter" && event.altKey) toggleDetails();
  else if (key === "Enter" && focusId !== undefined) open(focusId);
  else if (key === " " && focusId !== undefined) changeSelection((known) => toggle(known, focusId));
  else if (key === "Escape") {
    changeSelection(clear);
    source.onLeave?.();
  } else if (isCommand && key.toLowerCase() === "a") changeSelection(selectAll);
  else if (isCommand && key.toLowerCase() === "z") void undo();
  else if ((key === "F10" && event.shiftKey) || key === "ContextMenu") openRowMenu(grid, event);
  else return false;
  return true;
}

/** Runs the action that has this key as its shortcut. Of several entries, F2 renames the focused one. */
function actionKey(list: List, event: KeyboardEvent): boolean {
  const { source } = list;
  const isCommand = event.ctrlKey || event.metaKey;
  if (event.altKey || (isCommand && event.shiftKey)) return false;
  const pressed = event.key === "Delete" ? "Del" : isCommand ? `Ctrl+${event.key.toUpperCase()}` : event.key;
  const action = source.actions.find(({ shortcut }) => shortcut === pressed);
  if (action === undefined) return false;
  if (event.repeat) return true;
  const { focusId = 0 } = useSelection.getState().selection;
  void withSelected(source, (ids) => {
    if (actionsFor(source, ids).includes(action)) action.run(ids, list, "key");
    else if (pressed === "F2" && source.has(focusId)) action.run([focusId], list, "key");
  });
  return true;
}

function openRowMenu(grid: GridKeyboard, event: KeyboardEvent): void {
  const { focusId } = useSelection.getState().selection;
  const row = event.target instanceof HTMLElement ? event.target.closest<HTMLElement>("[data-row]") : null;
  if (focusId === undefined || row === null) return;
  changeSelection((selection) => selectForMenu(selection, focusId));
  const box = row.getBoundingClientRect();
  openSelectionMenu(grid.list, { anchor: { x: box.left + 48, y: box.bottom }, returnTo: row });
}

function letterKey(grid: GridKeyboard, event: KeyboardEvent, typed: { current: typeof emptyTypeAhead }): boolean {
  if (event.key.length !== 1 || event.key === " " || event.ctrlKey || event.metaKey || event.altKey) return false;
  typed.current = withLetter(typed.current, event.key, nowMs());
  const { rows } = grid.list.source;
  const { entries } = useDrive.getState();
  const nameAt = (row: number) => entries.get(rows.idAt(row) ?? 0)?.name;
  const row = findTyped(typed.current, Math.max(0, grid.focusRow), { count: grid.count, nameAt });
  if (row !== undefined) void arriveAt(grid, row, "select");
  return true;
}
