import { useEffect, type RefObject } from "react";

/**
 * Focuses a search field when the user presses "/". In a file list, typing any other character jumps to a file with
 * that name. The slash is free for searching, because file names cannot contain it.
 */
export function useSlashKey(input: RefObject<HTMLInputElement | null>): void {
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      if (event.key !== "/" || event.ctrlKey || event.metaKey) return;
      if (document.activeElement?.closest("input, textarea, select, dialog, [role$=dialog], [role=menu]") !== null)
        return;
      event.preventDefault();
      event.stopPropagation();
      input.current?.focus();
      input.current?.select();
    };
    addEventListener("keydown", onKey, true);
    return () => removeEventListener("keydown", onKey, true);
  }, [input]);
}
