import { Popover } from "@base-ui/react/popover";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import { Check, ChevronDown, Folder } from "lucide-react";
import { useState, type KeyboardEvent, type ReactNode } from "react";
import { submitHandler } from "../../lib/form-text.ts";
import { t } from "../../lib/i18n.ts";
import { nameOf } from "../../lib/profile-words.ts";
import { useChrome } from "../../ui/chrome-store.ts";
import overlay from "../../ui/overlay.module.css";
import { folderName } from "../files/drive-store.ts";
import chips from "../files/list/filter-chips.module.css";
import { FilterChips } from "../files/list/filter-chips.tsx";
import type { ChosenFilters } from "../files/model/filters.ts";
import { useEntry } from "../files/preview/use-entry.ts";
import { useGranteeSearch } from "../sharing/use-grantee-search.ts";
import styles from "./search-page.module.css";

interface FilterProps {
  readonly chosen: ChosenFilters;
  readonly onChange: (change: ChosenFilters) => void;
}

/** The filters of a search. `originId` is the folder in which the user began to search, if any. */
export function SearchFilters({
  originId,
  ...props
}: FilterProps & { readonly originId: number | undefined }): ReactNode {
  const hasOrigin = originId !== undefined && Number.isSafeInteger(originId);
  return (
    <FilterChips {...props} first={hasOrigin && <FolderFilter folderId={originId} {...props} />}>
      <PersonFilter {...props} />
    </FilterChips>
  );
}

function FolderFilter({ folderId, chosen, onChange }: FilterProps & { readonly folderId: number }): ReactNode {
  const folder = useEntry(folderId).entry === undefined ? "…" : folderName(folderId);
  const isOn = chosen.folder !== undefined;
  const Icon = isOn ? Check : Folder;
  return (
    <button
      type="button"
      className={`${chips.chip} ${isOn ? chips.chosen : ""}`}
      aria-pressed={isOn}
      onClick={() => onChange({ folder: isOn ? undefined : folderId })}
    >
      <Icon size={16} aria-hidden />
      <span className={styles.folder}>{t("Search only in “{folder}”", { folder })}</span>
    </button>
  );
}

function PersonFilter({ chosen, onChange }: FilterProps): ReactNode {
  const by = typeof chosen.by === "string" ? chosen.by : "";
  const [isOpen, setOpen] = useState(false);
  const isSelf = useChrome(({ email }) => email === by);
  const person = useGranteeSearch(by).data?.find(({ email }) => email === by);
  const name = isSelf ? t("You") : person?.name || by;
  const choose = (email: string | undefined) => {
    setOpen(false);
    onChange({ by: email });
  };
  return (
    <Popover.Root modal open={isOpen} onOpenChange={setOpen}>
      <Popover.Trigger className={`${chips.chip} ${by === "" ? "" : chips.chosen}`}>
        {by === "" ? t("Changed by") : `${t("Changed by")}: ${name}`}
        <ChevronDown size={16} aria-hidden />
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Positioner className={overlay.positioner ?? ""} align="start" sideOffset={4} collisionPadding={8}>
          <Popover.Popup className={overlay.menu ?? ""} aria-label={t("Changed by")}>
            <PersonChoice onChoose={choose} />
          </Popover.Popup>
        </Popover.Positioner>
      </Popover.Portal>
    </Popover.Root>
  );
}

function moveFocus(event: KeyboardEvent): void {
  if (event.key !== "ArrowDown" && event.key !== "ArrowUp") return;
  event.preventDefault();
  const next = document.activeElement?.[event.key === "ArrowDown" ? "nextElementSibling" : "previousElementSibling"];
  if (next instanceof HTMLElement) next.focus();
}

/** Suggests people as the user types. A full address also works, because disabled accounts are not suggested. */
function PersonChoice({ onChoose }: { readonly onChoose: (email: string | undefined) => void }): ReactNode {
  const ownEmail = useChrome(({ email }) => email);
  const [text, setText] = useState("");
  const { data = [] } = useGranteeSearch(text);
  const people = data
    .filter(({ kind }) => kind === ProfileKind.PERSON)
    .map((one) => ({ name: nameOf(one), email: one.email }));
  if (people.length === 0 && text.includes("@")) people.push({ name: text, email: text });
  const choices =
    text === ""
      ? [
          { name: t("Anyone"), email: undefined },
          { name: t("You"), email: ownEmail },
        ]
      : people;
  return (
    <form
      className={styles.people}
      onKeyDown={moveFocus}
      onSubmit={submitHandler(() => choices[0] && onChoose(choices[0].email))}
    >
      <input
        aria-label={t("Name or e-mail address")}
        placeholder={t("Type to find a person")}
        autoComplete="off"
        onChange={({ target }) => setText(target.value.trim())}
      />
      {choices.map(({ name, email }) => (
        <button key={email ?? ""} type="button" className={overlay.item} onClick={() => onChoose(email)}>
          <span className={overlay.itemLabel}>
            {name} {email !== name && <small>{email}</small>}
          </span>
        </button>
      ))}
      <p role="status" className="visually-hidden">
        {text !== "" && t("{count, plural, one {# result} other {# results}}", { count: people.length })}
      </p>
    </form>
  );
}
