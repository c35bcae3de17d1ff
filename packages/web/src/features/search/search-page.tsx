import { formatBytes, must } from "@holdfast/base";
import type { FoundEntry } from "@holdfast/proto/master/v1/master";
import { Link, useNavigate, useSearch } from "@tanstack/react-router";
import { Download, Ellipsis, Eye, FolderOpen, FolderSearch } from "lucide-react";
import type { KeyboardEvent, MouseEvent, ReactNode } from "react";
import { contentUrl } from "../../lib/addresses.ts";
import { formatContents, formatFolderPath, formatItems, formatWhen } from "../../lib/format.ts";
import { nowMs } from "../../lib/time.ts";
import { Button, IconButton } from "../../ui/button.tsx";
import { EmptyNote } from "../../ui/empty-note.tsx";
import { openMenu } from "../../ui/overlay-store.ts";
import { Sheet, SheetTitle } from "../../ui/sheet.tsx";
import { SmallThumbnail } from "../../ui/thumbnail.tsx";
import { downloadEntries, save } from "../files/download.ts";
import { entryFromWire } from "../files/model/entry.ts";
import styles from "./search-page.module.css";
import { useFound } from "./use-found.ts";
import { UnreadableBadge } from "../../ui/unreadable-badge.tsx";

/** `/search`: files and folders whose names match what is in the search field. */
export function SearchPage(): ReactNode {
  const { q = "" }: { readonly q?: string } = useSearch({ strict: false });
  const wanted = q.trim();
  const { text, entries, cursor, isIncomplete, failure, showMore } = useFound(wanted);
  const isAnswered = text !== "" && failure === undefined;
  const count = `${cursor === 0n ? "" : "More than "}${formatItems(entries.length, "result")}`;
  return (
    <Sheet
      title="Search · Drive"
      lead={<SheetTitle>Search</SheetTitle>}
      actions={
        <span role="status" className={styles["quiet"]}>
          {isAnswered && count}
        </span>
      }
    >
      {failure !== undefined && <p role="alert" className={styles["note"]}>{`${failure.title}. ${failure.advice}`}</p>}
      {isIncomplete && (
        <p className={styles["note"]}>
          Holdfast has just started and is still reading names. More may appear in a moment.
        </p>
      )}
      {wanted === "" && <EmptyNote title="Search by name" text="Type any part of the name of a file or folder." />}
      {isAnswered && !isIncomplete && entries.length === 0 && (
        <EmptyNote title="No name matches" text="Try fewer letters or words. What is in the trash is not searched." />
      )}
      {entries.length > 0 && (
        <div key={text} className={styles["page"]}>
          <ul id="found" aria-label="Results" aria-busy={text !== wanted}>
            {entries.map((found) => (
              <Result key={found.entry?.entryId} found={found} />
            ))}
          </ul>
          {cursor !== 0n && !isIncomplete && <Button onClick={showMore}>Show more</Button>}
        </div>
      )}
    </Sheet>
  );
}

function Result({ found }: { readonly found: FoundEntry }): ReactNode {
  const entry = entryFromWire(must(found.entry, "a match has its entry"));
  const isFile = entry.kind === "file";
  const navigate = useNavigate();
  const target = {
    to: "/f/$folderId",
    params: { folderId: String(isFile ? entry.parentId : entry.id) },
    search: isFile ? { preview: entry.id } : {},
  } as const;
  const openFolder = () => void navigate({ to: "/f/$folderId", params: { folderId: String(entry.parentId) } });
  const label = `Actions on ${entry.name}`;
  const items = [
    { label: "Open", icon: isFile ? Eye : FolderOpen, onSelect: () => void navigate(target) },
    { label: "Go to its folder", icon: FolderSearch, onSelect: openFolder },
    {
      label: "Download",
      icon: Download,
      onSelect: () => (isFile ? save(contentUrl(entry)) : void downloadEntries([entry.id])),
    },
  ];
  const onContextMenu = (event: MouseEvent<HTMLElement>) => {
    event.preventDefault();
    openMenu({ label, items, anchor: { x: event.clientX, y: event.clientY }, returnTo: event.currentTarget });
  };
  return (
    <li>
      <Link {...target} onKeyDown={moveFocus} onContextMenu={onContextMenu}>
        <SmallThumbnail entry={entry} className={styles["thumbnail"]} />
        <span className={styles["name"]}>
          {entry.name}
          <UnreadableBadge reason={entry.unreadable} />
          <small>{formatFolderPath(found.folderPath)}</small>
        </span>
        <span className={styles["when"]}>{formatWhen(entry.modifiedAtMs, nowMs())}</span>
        <span className={styles["size"]}>
          {isFile ? formatBytes(entry.sizeBytes) : formatContents(entry.childCount)}
        </span>
      </Link>
      <IconButton
        label={label}
        aria-haspopup="menu"
        onClick={(event) => openMenu({ label, items, anchor: event.currentTarget, align: "end" })}
      >
        <Ellipsis size={18} />
      </IconButton>
    </li>
  );
}

function moveFocus(event: KeyboardEvent<HTMLElement>): void {
  const row = event.currentTarget.parentElement;
  const field = document.getElementById("search");
  if (event.key === "ArrowDown") row?.nextElementSibling?.querySelector("a")?.focus();
  else if (event.key === "ArrowUp") (row?.previousElementSibling?.querySelector("a") ?? field)?.focus();
  else if (event.key === "Escape") field?.focus();
  else return;
  event.preventDefault();
}
