import { useEffect } from "react";
import { create } from "zustand";
import { formatItems } from "../../lib/format.ts";
import { showToast, closeToast } from "../../ui/toast-store.ts";
import { copyEntries } from "./copy-entries.ts";
import { moveEntries } from "./operations.ts";

interface Clipboard {
  readonly ids: ReadonlySet<number>;
  readonly mode: "copy" | "cut";
}

/** The entries that were copied or cut in this tab. */
export const useClipboard = create<Clipboard>(() => ({ ids: new Set(), mode: "copy" }));

let hintToastId = 0;

export function putOnClipboard(ids: readonly number[], mode: Clipboard["mode"]): void {
  if (ids.length === 0) return;
  useClipboard.setState({ ids: new Set(ids), mode });
  closeToast(hintToastId);
  hintToastId = showToast(`Ready to ${mode === "cut" ? "move" : "copy"} ${formatItems(ids.length, "item")}`, {
    detail: "Open a folder and paste.",
  });
}

export function clearClipboard(): void {
  useClipboard.setState({ ids: new Set() });
}

/** What was copied can be pasted again; what was cut is moved once. */
export function paste(folderId: number): Promise<void> {
  const { ids, mode } = useClipboard.getState();
  closeToast(hintToastId);
  if (mode === "copy") return copyEntries([...ids], folderId);
  clearClipboard();
  return moveEntries([...ids], folderId);
}

export function useIsCut(id: number | undefined): boolean {
  return useClipboard(({ ids, mode }) => mode === "cut" && id !== undefined && ids.has(id));
}

/** Ctrl+V pastes into a folder. It listens on the document, because an empty folder has no row to focus. */
export function usePasteKey(folderId: number): void {
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      if (!(event.ctrlKey || event.metaKey) || event.key.toLowerCase() !== "v" || event.repeat) return;
      if (event.target instanceof Element && event.target.closest("input, textarea, dialog, [role=dialog]") !== null)
        return;
      void paste(folderId);
    };
    document.addEventListener("keydown", onKeyDown);
    return () => document.removeEventListener("keydown", onKeyDown);
  }, [folderId]);
}
