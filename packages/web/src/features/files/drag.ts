import { sharedWithMeId, sharedWithMeName } from "@holdfast/base";
import type { DragEvent } from "react";
import { create } from "zustand";
import { formatItems } from "../../lib/format.ts";
import { useDrive } from "./drive-store.ts";

/** The type of the data when entries of this page are dragged. */
export const entriesType = "application/x-holdfast-entries";

interface Drag {
  /** The entries that are being dragged; empty for files from outside. */
  readonly ids: readonly number[];
  /** The folder that a drop would go to now. */
  readonly targetId: number | undefined;
  /** Whether the pointer is over an element that represents that folder, rather than elsewhere in the window. */
  readonly isAimed: boolean;
}

export const noDrag: Drag = { ids: [], targetId: undefined, isAimed: false };

/** What is being dragged over the window. `WindowDrop` keeps it up to date, and takes the drop. */
export const useDrag = create<Drag>(() => noDrag);

/** Starts dragging entries, with their name or their number as the drag image. */
export function startDrag(event: DragEvent, ids: readonly number[]): void {
  useDrag.setState({ ids });
  event.dataTransfer.setData(entriesType, ids.join(","));
  event.dataTransfer.effectAllowed = "move";
  const first = useDrive.getState().entries.get(ids[0] ?? 0)?.name ?? "";
  const pill = document.createElement("div");
  pill.textContent = ids.length === 1 ? first : formatItems(ids.length, "item");
  pill.style.cssText =
    "position:fixed;top:-100px;max-width:280px;overflow:hidden;text-overflow:ellipsis;white-space:nowrap;padding:6px 12px;border-radius:6px;font:500 13px/18px var(--sans);background:var(--accent);color:var(--on-accent)";
  document.body.append(pill);
  event.dataTransfer.setDragImage(pill, -8, 16);
  requestAnimationFrame(() => pill.remove());
}

/** Returns the display name of a folder. The root and folders that are not loaded are called "My files". */
export function folderName(folderId: number): string {
  const name = useDrive.getState().entries.get(folderId)?.name ?? "";
  return name || (folderId === sharedWithMeId ? sharedWithMeName : "My files");
}

interface DropTarget {
  readonly isOver: boolean;
  /** The attributes to put on the element that represents the folder. */
  readonly attributes: { readonly "data-drop-folder": number | undefined };
}

/** Makes an element the drop target for a folder. If `folderId` is undefined, it accepts no drops. */
export function useDropTarget(folderId: number | undefined): DropTarget {
  const isOver = useDrag(({ targetId, isAimed }) => isAimed && targetId === folderId);
  return { isOver, attributes: { "data-drop-folder": folderId } };
}
