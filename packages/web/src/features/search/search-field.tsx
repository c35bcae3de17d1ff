import { useNavigate, useRouter, useRouterState } from "@tanstack/react-router";
import { Search } from "lucide-react";
import { useEffect, useRef, useState, type KeyboardEvent, type ReactNode } from "react";
import { create } from "zustand";
import styles from "../../ui/search-field.module.css";
import { useSlashKey } from "../../ui/use-slash-key.ts";
import { isComposing } from "../../ui/use-window-event.ts";

/** `submitted`: the text for which Enter or ↓ was pressed, until the page of results has taken the focus. */
export const useSearchField = create<{ readonly submitted: string | undefined }>(() => ({ submitted: undefined }));

/** Call it when the user has gone on, or the page of results has answered. */
export function forgetSubmitted(): void {
  useSearchField.setState({ submitted: undefined });
}

/** The field in the top bar. Its text is kept in the address, which the page of results follows. */
export function SearchField(): ReactNode {
  const navigate = useNavigate();
  const { history } = useRouter();
  const addressed = useRouterState({
    select: ({ location }) => (location.pathname === "/search" ? String(location.search.q ?? "") : undefined),
  });
  // The address follows a moment later, which would move the caret.
  const [typed, setTyped] = useState<string>();
  useEffect(() => setTyped((text) => (addressed === undefined || text === addressed ? undefined : text)), [addressed]);
  const input = useRef<HTMLInputElement>(null);
  useSlashKey(input);
  const change = (q: string) => {
    forgetSubmitted();
    setTyped(q);
    const replace = (typed ?? addressed) !== undefined;
    // The filters stay.
    void navigate({ to: "/search", search: (before) => ({ ...(replace ? before : {}), q }), replace });
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (isComposing(event) || !["Escape", "ArrowDown", "Enter"].includes(event.key)) return;
    event.preventDefault();
    // Without text, the page of results offers its filters.
    if (event.key === "Enter" && (typed ?? addressed) === undefined) return change("");
    if (event.key !== "Escape") return useSearchField.setState({ submitted: typed ?? addressed });
    input.current?.blur();
    if (addressed === undefined) return;
    if (history.canGoBack()) history.back();
    else void navigate({ to: "/" });
  };
  return (
    <div role="search" className={styles["field"]}>
      <Search size={18} aria-hidden />
      <input
        ref={input}
        id="search"
        onBlur={forgetSubmitted}
        type="search"
        aria-label="Search your files"
        placeholder="Search your files"
        autoComplete="off"
        spellCheck={false}
        maxLength={255}
        value={typed ?? addressed ?? ""}
        onChange={(event) => change(event.target.value)}
        onKeyDown={onKeyDown}
      />
      <kbd aria-hidden>/</kbd>
    </div>
  );
}
