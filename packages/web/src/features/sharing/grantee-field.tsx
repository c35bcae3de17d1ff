import type { Profile } from "@holdfast/proto/model/v1/model";
import { X } from "lucide-react";
import { useId, useState, type ClipboardEvent, type KeyboardEvent, type ReactNode, type RefObject } from "react";
import { nameOf } from "../../lib/profile-words.ts";
import { useQuery } from "../../lib/query.ts";
import { shares } from "../../lib/share-client.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { useThrottled } from "../../ui/use-throttled.ts";
import { isComposing } from "../../ui/use-window-event.ts";
import { addressesIn, describeProfile } from "./model/access.ts";
import styles from "./share-dialog.module.css";

/** A suggestion that was chosen, or an address or a group's name as it was typed. */
export type Grantee = Profile | string;

/** The value of a `GranteeField`. */
export interface Chosen {
  readonly grantees: readonly Grantee[];
  /** The text that was typed but not yet added to `grantees`. */
  readonly text: string;
}

/** Adds grantees without duplicates, by default those in the typed text, and clears the text. */
export function withGrantees({ grantees, text }: Chosen, more: readonly Grantee[] = typedIn(text)): Chosen {
  return { grantees: [...new Map([...grantees, ...more].map((one) => [keyOf(one), one])).values()], text: "" };
}

function typedIn(text: string): readonly string[] {
  const addresses = addressesIn(text);
  return addresses.length > 0 || text.trim() === "" ? addresses : [text.trim()];
}

const keyOf = (one: Grantee): string => (typeof one === "string" ? one : one.email || one.name).toLowerCase();

const typingMs = 80;

interface GranteeFieldProps {
  readonly chosen: Chosen;
  readonly onChange: (chosen: Chosen) => void;
  /** The server's error message. A typed name that it quotes is highlighted. */
  readonly problem: string;
  readonly input: RefObject<HTMLInputElement | null>;
  /** The controls at the end of the field. */
  readonly children: ReactNode;
}

/**
 * The field for adding people and groups. It shows suggestions while the user types, and accepts a pasted list of
 * addresses.
 */
export function GranteeField({ chosen, onChange, problem, input, children }: GranteeFieldProps): ReactNode {
  const { grantees, text } = chosen;
  const listId = useId();
  const [activeRow, setActiveRow] = useState(0);
  const [isOpen, setOpen] = useState(false);
  const { found, isCurrent } = useSuggestions(chosen);
  const isShown = isOpen && found.length > 0;
  const active = isShown ? found[Math.min(activeRow, found.length - 1)] : undefined;
  const add = (more?: readonly Grantee[]) => onChange(withGrantees(chosen, more));
  const remove = (gone: Grantee | undefined) => {
    onChange({ text, grantees: grantees.filter((one) => one !== gone) });
    input.current?.focus();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (isComposing(event)) return;
    const { key } = event;
    const step = { ArrowDown: 1, ArrowUp: found.length - 1 }[key];
    if (step !== undefined && found.length > 0) {
      setActiveRow(isShown ? (activeRow + step) % found.length : 0);
      setOpen(true);
    } else if (key === "Escape" && isShown) {
      setOpen(false);
      event.stopPropagation();
    } else if (key === "Backspace" && text === "") remove(grantees.at(-1));
    // A suggestion for an earlier text may be somebody else.
    else if (key === "Enter" && text.trim() !== "") add(active !== undefined && isCurrent ? [active] : undefined);
    else if ([",", ";", " "].includes(key) && addressesIn(text).length > 0) add();
    else return;
    event.preventDefault();
  };
  const onPaste = (event: ClipboardEvent) => {
    const addresses = addressesIn(event.clipboardData.getData("text"));
    if (addresses.length === 0 || text !== "") return;
    event.preventDefault();
    add(addresses);
  };
  return (
    <div className={styles["field"]}>
      <div className={styles["chips"]}>
        {grantees.map((one) => (
          <Chip key={keyOf(one)} grantee={one} problem={problem} onRemove={() => remove(one)} />
        ))}
        <input
          ref={input}
          role="combobox"
          aria-label="Add people and groups"
          aria-autocomplete="list"
          aria-expanded={isShown}
          aria-controls={listId}
          aria-activedescendant={active && `${listId}-${active.id}`}
          placeholder={grantees.length === 0 ? "Add people and groups" : ""}
          autoComplete="off"
          autoCapitalize="none"
          spellCheck={false}
          value={text}
          onChange={({ target }) => {
            onChange({ grantees, text: target.value });
            setActiveRow(0);
            setOpen(true);
          }}
          onKeyDown={onKeyDown}
          onPaste={onPaste}
          onBlur={() => setOpen(false)}
        />
      </div>
      {children}
      <Suggestions id={listId} found={isShown ? found : []} active={active} onChoose={(one) => add([one])} />
    </div>
  );
}

/**
 * Suggests grantees that are not chosen yet. Earlier suggestions stay until new ones arrive; `isCurrent` is false
 * meanwhile.
 */
function useSuggestions({ grantees, text }: Chosen): { found: readonly Profile[]; isCurrent: boolean } {
  const typed = text.trim();
  const asked = useThrottled(typed, typingMs);
  const { data, isPlaceholderData } = useQuery({
    queryKey: ["grantees", asked],
    queryFn: async ({ signal }) =>
      asked === "" ? [] : (await shares.findGrantees({ text: asked }, { signal })).grantees,
    placeholderData: (previous) => previous,
  });
  const keys = new Set(grantees.map(keyOf));
  const found = typed === "" ? [] : (data ?? []).filter((one) => !keys.has(keyOf(one)));
  // An exact match comes first, even if a longer address begins with the same text.
  const isExact = (one: Profile) => Number(keyOf(one) === typed.toLowerCase());
  return {
    found: found.sort((one, other) => isExact(other) - isExact(one)),
    isCurrent: asked === typed && !isPlaceholderData,
  };
}

interface SuggestionsProps {
  readonly id: string;
  readonly found: readonly Profile[];
  readonly active: Profile | undefined;
  readonly onChoose: (profile: Profile) => void;
}

function Suggestions({ id, found, active, onChoose }: SuggestionsProps): ReactNode {
  return (
    <ul
      id={id}
      role="listbox"
      aria-label="Suggestions"
      className={styles["suggestions"]}
      hidden={found.length === 0}
      // The field keeps the focus.
      onMouseDown={(event) => event.preventDefault()}
    >
      {found.map((one) => (
        <li
          key={one.id}
          id={`${id}-${one.id}`}
          ref={(item) => void (one === active && item?.scrollIntoView({ block: "nearest" }))}
          role="option"
          aria-selected={one === active}
          onClick={() => onChoose(one)}
        >
          <Avatar profile={one} sizePx={28} />
          <span className={styles["words"]}>
            {nameOf(one)}
            <small>{describeProfile(one)}</small>
          </span>
        </li>
      ))}
    </ul>
  );
}

interface ChipProps {
  readonly grantee: Grantee;
  readonly problem: string;
  readonly onRemove: () => void;
}

function Chip({ grantee, problem, onRemove }: ChipProps): ReactNode {
  const isTyped = typeof grantee === "string";
  const name = isTyped ? grantee : nameOf(grantee);
  return (
    <span className={`${styles["chip"]} ${isTyped && problem.includes(`"${name}"`) ? styles["refused"] : ""}`}>
      {!isTyped && <Avatar profile={grantee} sizePx={22} />}
      <span title={isTyped ? name : grantee.email}>{name}</span>
      <button type="button" aria-label={`Remove ${name}`} onClick={onRemove}>
        <X size={14} aria-hidden />
      </button>
    </span>
  );
}
