import { useState, type DragEvent, type MouseEvent } from "react";
import { canDropOn, dragKind, dropOn, startDrag } from "./drag.ts";
import { useDrive } from "./drive-store.ts";
import { clear, isSelected, selectedCount, selectForMenu, selectOnly, toggle } from "./model/selection.ts";
import type { List } from "./row-source.ts";
import { openSelectionMenu } from "./selected-entries.ts";
import { changeSelection, useSelection } from "./selection-store.ts";
import { extendTo } from "./use-grid-keyboard.ts";

interface Hit {
  readonly row: number;
  readonly id: number;
  readonly element: HTMLElement;
  /** "name", "check", "more", "input", the label of an action, or empty. */
  readonly part: string;
}

/**
 * Handles mouse, touch and drag events for all rows. `dropRow`: the target of a drop, which is a row or the whole
 * folder.
 */
export function useGridPointer(list: List): {
  readonly dropRow: number | "folder" | undefined;
  readonly handlers: object;
} {
  const [dropRow, setDropRow] = useState<number | "folder" | undefined>(undefined);
  const handlers = {
    onClick: (event: MouseEvent) => click(list, event),
    onDoubleClick: (event: MouseEvent) => {
      const hit = hitOf(list, event);
      if (hit !== undefined && ["", "name"].includes(hit.part)) list.open(hit.id);
    },
    onContextMenu: (event: MouseEvent) => openMenuAt(list, event),
    onDragStart: (event: DragEvent) => {
      const hit = hitOf(list, event);
      if (hit === undefined) return event.preventDefault();
      const { selection } = useSelection.getState();
      if (!isSelected(selection, hit.id) || selection.mode === "all") changeSelection(() => selectOnly(hit.id));
      startDrag(event, [...useSelection.getState().selection.ids]);
    },
    onDragOver: (event: DragEvent) => setDropRow(hover(list, event)),
    onDragLeave: (event: DragEvent) => {
      if (!(event.relatedTarget instanceof Node) || !event.currentTarget.contains(event.relatedTarget))
        setDropRow(undefined);
    },
    onDrop: (event: DragEvent) => {
      const target = hover(list, event);
      setDropRow(undefined);
      const folderId = typeof target === "number" ? list.source.rows.idAt(target) : list.source.folderId;
      if (target !== undefined && folderId !== undefined) dropOn(event, folderId);
    },
  };
  return { dropRow, handlers };
}

function hitOf(list: List, event: MouseEvent): Hit | undefined {
  if (!(event.target instanceof Element)) return undefined;
  const element = event.target.closest<HTMLElement>("[data-row]");
  const row = Number(element?.dataset["row"] ?? "-1");
  const id = list.source.rows.idAt(row);
  if (element === null || id === undefined) return undefined;
  const part =
    event.target instanceof HTMLInputElement
      ? "input"
      : (event.target.closest<HTMLElement>("[data-part]")?.dataset["part"] ?? "");
  return { row, id, element, part };
}

function click(list: List, event: MouseEvent): void {
  const hit = hitOf(list, event);
  if (hit === undefined) return changeSelection(clear);
  if (hit.part === "input") return;
  if (hit.part === "more") return openMenuAt(list, event);
  const action = list.source.actions.find(({ label }) => label === hit.part);
  if (action !== undefined) return void action.run([hit.id], list, "pointer");
  const isTouch = "pointerType" in event.nativeEvent && event.nativeEvent.pointerType === "touch";
  const { selection } = useSelection.getState();
  if (isTouch && hit.part !== "check" && selectedCount(selection, list.source.rows.count ?? 0) === 0)
    return list.open(hit.id);
  if (event.shiftKey) void extendTo(list.source, hit.row, hit.id);
  else if (event.ctrlKey || event.metaKey || hit.part === "check" || isTouch)
    changeSelection((known) => toggle(known, hit.id));
  else changeSelection(() => selectOnly(hit.id));
  hit.element.focus({ preventScroll: true });
}

function openMenuAt(list: List, event: MouseEvent): void {
  const hit = hitOf(list, event);
  if (hit === undefined || hit.part === "input") return;
  event.preventDefault();
  changeSelection((selection) => selectForMenu(selection, hit.id));
  const button = hit.part === "more" && event.target instanceof Element ? event.target.closest("button") : null;
  const anchor = button ?? { x: event.clientX, y: event.clientY };
  openSelectionMenu(list, { anchor, align: button === null ? "start" : "end", returnTo: hit.element });
}

/** Returns the target of a drop at this position, and tells the browser whether dropping is possible. */
function hover(list: List, event: DragEvent): number | "folder" | undefined {
  const hit = hitOf(list, event);
  const entry = useDrive.getState().entries.get(hit?.id ?? 0);
  const isFolder = entry?.kind === "folder" && entry.trashedAtMs === 0;
  const row = hit !== undefined && isFolder && canDropOn(event, hit.id) ? hit.row : undefined;
  const target = row ?? (dragKind(event) === "files" && list.source.folderId !== undefined ? "folder" : undefined);
  if (target !== undefined) event.preventDefault();
  return target;
}
