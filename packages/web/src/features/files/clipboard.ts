import { create } from "zustand";
import { copyText } from "../../lib/copy-text.ts";
import { formatItems } from "../../lib/format.ts";
import { showToast, closeToast } from "../../ui/toast-store.ts";
import { entriesOf } from "./drive-store.ts";

interface Clipboard {
  readonly ids: ReadonlySet<number>;
  readonly mode: "copy" | "cut";
}

/** The entries that were copied or cut in this tab. */
export const useClipboard = create<Clipboard>(() => ({ ids: new Set(), mode: "copy" }));

let hintToastId = 0;

/** Remembers entries for pasting, and shows a hint about the next step. */
export function putOnClipboard(ids: readonly number[], mode: Clipboard["mode"]): void {
  if (ids.length === 0) return;
  useClipboard.setState({ ids: new Set(ids), mode });
  const names = entriesOf(ids).map(({ name }) => name);
  // Overwrite the system clipboard, because an image in it would otherwise be pasted instead of the entries.
  void copyText(names.join("\n"), document.querySelector("main") ?? document.body);
  closeToast(hintToastId);
  hintToastId = showToast(`Ready to ${mode === "cut" ? "move" : "copy"} ${formatItems(ids.length, "item")}`, {
    detail: "Open a folder and paste.",
  });
}

export function clearClipboard(): void {
  useClipboard.setState({ ids: new Set() });
}

/** Pastes the clipboard into a folder. Copied entries can be pasted again, but cut entries are moved only once. */
export async function paste(folderId: number): Promise<void> {
  const { ids, mode } = useClipboard.getState();
  closeToast(hintToastId);
  if (mode === "copy") return (await import("./copy-entries.ts")).copyEntries([...ids], folderId);
  clearClipboard();
  return (await import("./move-entries.ts")).moveEntries([...ids], folderId);
}

export function useIsCut(id: number | undefined): boolean {
  return useClipboard(({ ids, mode }) => mode === "cut" && id !== undefined && ids.has(id));
}
