import { searchLengthMax } from "@holdfast/base";
import { useNavigate } from "@tanstack/react-router";
import { ChartNoAxesGantt, Folder, HardDrive, Search, Server } from "lucide-react";
import { useId, useRef, useState, type KeyboardEvent, type ReactNode } from "react";
import { useIsNarrow } from "../../../ui/hooks/use-media.ts";
import { useSlashKey } from "../../../ui/hooks/use-slash-key.ts";
import { isComposing } from "../../../ui/hooks/use-window-event.ts";
import field from "../../../ui/search-field.module.css";
import { findInCluster } from "../model/find.ts";
import type { Snapshot } from "../model/snapshot.ts";
import { StateMark } from "../parts/state-mark.tsx";
import { useClusterStore } from "./cluster-store.ts";
import styles from "./frame.module.css";
import { LiveNote } from "./live-note.tsx";

interface Suggestion {
  readonly href: string;
  readonly content: ReactNode;
}

/** The top bar on the Admin pages. It has a search field for machines, nodes, events and files, and the `LiveNote`. */
export function AdminSearch(): ReactNode {
  const navigate = useNavigate();
  const listId = useId();
  const isNarrow = useIsNarrow();
  const input = useRef<HTMLInputElement>(null);
  useSlashKey(input);
  const [text, setText] = useState("");
  const [place, setPlace] = useState(0);
  const [isFocused, setFocused] = useState(false);
  const isOpen = isFocused && text.trim() !== "";
  const snapshot = useClusterStore((state) => (isOpen ? state.snapshot : undefined));
  const suggestions = isOpen ? suggest(snapshot, text.trim()) : [];
  const chosen = Math.min(place, suggestions.length - 1);
  const change = (next: string) => {
    setText(next);
    setPlace(0);
  };
  const open = ({ href }: Suggestion) => {
    change("");
    void navigate({ href }).then(() => document.querySelector<HTMLElement>("main > [role=region]")?.focus());
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const current = suggestions[chosen];
    if (isComposing(event) || current === undefined) return;
    if (event.key === "Enter") open(current);
    else if (event.key === "Escape") change("");
    else if (event.key === "ArrowDown") setPlace((chosen + 1) % suggestions.length);
    else if (event.key === "ArrowUp") setPlace((chosen + suggestions.length - 1) % suggestions.length);
    else return;
    event.preventDefault();
  };
  return (
    <>
      <div role="search" className={field.field} lang="en">
        <Search size={18} aria-hidden />
        <input
          ref={input}
          role="combobox"
          aria-label="Search machines, files, events"
          aria-autocomplete="list"
          aria-expanded={isOpen}
          aria-controls={listId}
          aria-activedescendant={isOpen ? `${listId}-${chosen}` : undefined}
          placeholder={isNarrow ? "Machines, files, events" : "Search machines, files, events"}
          autoComplete="off"
          spellCheck={false}
          maxLength={searchLengthMax}
          value={text}
          onChange={(event) => change(event.target.value)}
          onKeyDown={onKeyDown}
          onFocus={() => setFocused(true)}
          onBlur={() => setFocused(false)}
        />
        <kbd aria-hidden>/</kbd>
        <ul id={listId} role="listbox" aria-label="Suggestions" className={styles.suggestions} hidden={!isOpen}>
          {suggestions.map((suggestion, index) => (
            <li
              key={suggestion.href}
              id={`${listId}-${index}`}
              role="option"
              aria-selected={index === chosen}
              // Preventing the default action keeps the focus in the search field. Otherwise the list would close
              // before the click event fires.
              onMouseDown={(event) => event.preventDefault()}
              onClick={() => open(suggestion)}
            >
              {suggestion.content}
            </li>
          ))}
        </ul>
      </div>
      <LiveNote />
    </>
  );
}

function suggest(snapshot: Snapshot | undefined, text: string): readonly Suggestion[] {
  const query = `?q=${encodeURIComponent(text)}`;
  const line = (Icon: typeof Server, title: string, rest?: ReactNode) => (
    <>
      <Icon size={16} aria-hidden />
      <span>{title}</span>
      {rest}
    </>
  );
  return [
    ...(snapshot === undefined ? [] : findInCluster(snapshot, text)).map(({ kind, name, state, detail }) => ({
      href: `/admin/${kind}s/${encodeURIComponent(name)}`,
      content: line(
        kind === "machine" ? Server : HardDrive,
        name,
        <>
          <small>{`${kind}, ${detail}`}</small>
          <StateMark state={state} />
        </>,
      ),
    })),
    { href: `/admin/timeline${query}`, content: line(ChartNoAxesGantt, `Search events for “${text}”`) },
    { href: `/search${query}`, content: line(Folder, `Search my files for “${text}”`) },
  ];
}
