import { searchLengthMax } from "@holdfast/base";
import { useNavigate, useRouter, useRouterState } from "@tanstack/react-router";
import { Search } from "lucide-react";
import { useEffect, useRef, useState, type KeyboardEvent, type ReactNode } from "react";
import { create } from "zustand";
import { t } from "../../lib/i18n.ts";
import { useSlashKey } from "../../ui/hooks/use-slash-key.ts";
import { isComposing } from "../../ui/hooks/use-window-event.ts";
import styles from "../../ui/search-field.module.css";

/**
 * `submitted` holds the search text after the user presses Enter or the down arrow in the search field. It is cleared
 * once the focus has moved to the results. `obstacle` turns the field off, and says why.
 */
export const useSearchField = create<{
  readonly submitted: string | undefined;
  readonly obstacle?: string | undefined;
}>(() => ({ submitted: undefined }));

/** Cancels the pending move of the keyboard focus to the search results. */
export function forgetSubmitted(): void {
  useSearchField.setState({ submitted: undefined });
}

/** The search field in the top bar. The search text is stored in the URL, where the results page can read it. */
export function SearchField(): ReactNode {
  const navigate = useNavigate();
  const { history } = useRouter();
  const urlText = useRouterState({
    select: ({ location }) => (location.pathname === "/search" ? String(location.search.q ?? "") : undefined),
  });
  // The URL is updated shortly after each keystroke. Using the URL as the field's value would move the caret, so the
  // typed text is kept here until the URL has caught up.
  const [typed, setTyped] = useState<string>();
  useEffect(() => setTyped((text) => (urlText === undefined || text === urlText ? undefined : text)), [urlText]);
  const input = useRef<HTMLInputElement>(null);
  const { obstacle } = useSearchField();
  useSlashKey(input);
  const change = (q: string) => {
    forgetSubmitted();
    setTyped(q);
    const replace = (typed ?? urlText) !== undefined;
    // The results page offers to search only in the folder where the search began.
    const origin = Number(/\/f\/(\d+)$/.exec(location.pathname)?.[1]) || undefined;
    // Refining a search keeps its filters and adds no history entry.
    void navigate({ to: "/search", search: (before) => ({ ...(replace ? before : { origin }), q }), replace });
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (isComposing(event) || !["Escape", "ArrowDown", "Enter"].includes(event.key)) return;
    event.preventDefault();
    // Pressing Enter in an empty field opens the results page, which offers the filters.
    if (event.key === "Enter" && (typed ?? urlText) === undefined) return change("");
    if (event.key !== "Escape") return useSearchField.setState({ submitted: typed ?? urlText });
    input.current?.blur();
    if (urlText === undefined) return;
    if (history.canGoBack()) history.back();
    else void navigate({ to: "/" });
  };
  return (
    <div role="search" className={styles.field}>
      <Search size={18} aria-hidden />
      <input
        ref={input}
        id="search"
        onBlur={forgetSubmitted}
        type="search"
        aria-label={t("Search your files")}
        placeholder={obstacle ?? t("Search your files")}
        disabled={!!obstacle}
        autoComplete="off"
        spellCheck={false}
        maxLength={searchLengthMax}
        value={typed ?? urlText ?? ""}
        onChange={(event) => change(event.target.value)}
        onKeyDown={onKeyDown}
      />
      <kbd aria-hidden>/</kbd>
    </div>
  );
}
