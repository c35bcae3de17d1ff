import { useEffect, useRef, useState, type KeyboardEvent, type ReactNode } from "react";
import { stemLength } from "../../../lib/format.ts";
import { isComposing } from "../../../ui/use-window-event.ts";
import { nameProblem } from "../model/entry-name.ts";
import type { DriveEntry } from "../model/entry.ts";
import styles from "./rename-field.module.css";
import { startRename } from "../selection-store.ts";

/** Edits an entry's name in place. Enter or leaving the field saves it, Esc cancels. */
export function RenameField({ entry }: { readonly entry: DriveEntry }): ReactNode {
  const [problem, setProblem] = useState("");
  const input = useRef<HTMLInputElement>(null);
  const isClosed = useRef(false);
  useEffect(() => {
    input.current?.focus();
    input.current?.setSelectionRange(0, entry.kind === "folder" ? entry.name.length : stemLength(entry.name));
  }, [entry.id, entry.kind, entry.name]);

  const close = (isKept: boolean) => {
    if (isClosed.current) return;
    const name = (input.current?.value ?? "").trim().normalize("NFC");
    const found = isKept ? nameProblem(name) : "";
    setProblem(found);
    if (found !== "") return;
    isClosed.current = true;
    const row = input.current?.closest<HTMLElement>("[data-row]");
    if (isKept) void import("../operations.ts").then(({ renameEntry }) => renameEntry(entry, name));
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
    <span className={styles["field"]}>
      <input
        ref={input}
        defaultValue={entry.name}
        aria-label={`New name for ${entry.name}`}
        aria-invalid={problem !== ""}
        spellCheck={false}
        onKeyDown={onKeyDown}
        onBlur={() => close(nameProblem(input.current?.value ?? "") === "")}
      />
      {problem !== "" && (
        <span role="alert" className={styles["problem"]}>
          {problem}
        </span>
      )}
    </span>
  );
}
