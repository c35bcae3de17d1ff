import { useEffect, useRef, useState, type KeyboardEvent, type ReactNode } from "react";
import { t } from "../../../lib/i18n.ts";
import { stemLength } from "../../../lib/stem-length.ts";
import { isComposing } from "../../../ui/hooks/use-window-event.ts";
import { nameProblem, normalizeName } from "../model/entry-name.ts";
import type { DriveEntry } from "../model/entry.ts";
import { startRename } from "../selection-store.ts";
import styles from "./rename-field.module.css";

/** Edits an entry's name in place. Pressing Enter or leaving the field saves the name, and Esc cancels. */
export function RenameField({ entry }: { readonly entry: DriveEntry }): ReactNode {
  const [problem, setProblem] = useState<string>();
  const input = useRef<HTMLInputElement>(null);
  const isClosed = useRef(false);
  useEffect(() => {
    input.current?.focus();
    input.current?.setSelectionRange(0, entry.kind === "folder" ? entry.name.length : stemLength(entry.name));
  }, [entry.id, entry.kind, entry.name]);

  const close = (shouldSave: boolean) => {
    if (isClosed.current) return;
    const name = normalizeName(input.current?.value ?? "");
    const found = shouldSave ? nameProblem(name) : undefined;
    setProblem(found);
    if (found !== undefined) return;
    isClosed.current = true;
    const row = input.current?.closest<HTMLElement>("[data-row]");
    if (shouldSave) void import("../operations.ts").then(({ renameEntry }) => renameEntry(entry, name));
    startRename(undefined);
    row?.focus({ preventScroll: true });
  };
  const onKeyDown = (event: KeyboardEvent) => {
    event.stopPropagation();
    if (isComposing(event)) return;
    if (event.key === "Enter") close(true);
    if (event.key === "Escape") close(false);
  };
  return (
    <span className={styles.field}>
      <input
        ref={input}
        defaultValue={entry.name}
        aria-label={t("New name for {name}", { name: entry.name })}
        aria-invalid={problem !== undefined}
        autoComplete="off"
        spellCheck={false}
        onKeyDown={onKeyDown}
        onBlur={() => close(nameProblem(input.current?.value ?? "") === undefined)}
      />
      {problem !== undefined && (
        <span role="alert" className={styles.problem}>
          {problem}
        </span>
      )}
    </span>
  );
}
