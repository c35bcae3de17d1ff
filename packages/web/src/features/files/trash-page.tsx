import { safeInteger } from "@holdfast/base";
import type { ListTrashResponse } from "@holdfast/proto/drive/v1/drive";
import type { TrashOrigin } from "@holdfast/proto/master/v1/master";
import { Link, useNavigate, useParams } from "@tanstack/react-router";
import { ArrowLeft, ChevronRight, RotateCcw, Trash2 } from "lucide-react";
import { useState, type ReactNode } from "react";
import { explainFailure } from "../../lib/failure.ts";
import { formatFolderPath, formatItems } from "../../lib/format.ts";
import { nameFor, nameOf } from "../../lib/profile-words.ts";
import { drive } from "../../lib/rpc.ts";
import { nowMs } from "../../lib/time.ts";
import { Button } from "../../ui/button.tsx";
import { useChrome } from "../../ui/chrome-store.ts";
import { EmptyNote } from "../../ui/empty-note.tsx";
import { openDialog } from "../../ui/overlay-store.ts";
import { showToast } from "../../ui/toast-store.ts";
import { useMedia } from "../../ui/use-media.ts";
import { openActions } from "./actions.ts";
import crumbStyles from "./breadcrumbs.module.css";
import { entriesOf, forgetFolder } from "./drive-store.ts";
import { ListingSheet, useListing, type ListingPage } from "./listing.tsx";
import { serverOrder } from "./model/entry-order.ts";
import { entryFromWire, type DriveEntry } from "./model/entry.ts";
import { idsInRange } from "./model/rows.ts";
import { emptyTrash, purgeEntries, restoreEntries } from "./operations.ts";
import { may } from "./permissions.ts";
import type { EntryAction } from "./row-source.ts";

const actions: readonly EntryAction[] = [
  ...openActions,
  {
    label: "Restore",
    icon: RotateCcw,
    barWord: "Restore",
    rowLabel: (name) => `Restore ${name}`,
    run: (ids) => restoreEntries(entriesOf(ids)),
  },
  {
    label: "Delete permanently",
    icon: Trash2,
    shortcut: "Del",
    isDangerous: true,
    barWord: "Delete permanently",
    needs: "purge",
    rowLabel: (name) => `Delete ${name} permanently`,
    run: (ids) => {
      const entries = entriesOf(ids);
      const what = entries.length === 1 ? `“${entries[0]?.name}”` : formatItems(entries.length, "item");
      askToDelete(what, () => void purgeEntries(entries));
    },
  },
];

const dayMs = 24 * 3_600_000;

/** `/trash`: deleted entries, newest first. `/trash/:folderId`: what is in a deleted folder. */
export function TrashPage(): ReactNode {
  const { folderId }: { readonly folderId?: string } = useParams({ strict: false });
  if (folderId === undefined) return <Trash folderId={0} />;
  // No entry has the highest id, so a malformed one is not found.
  return (
    <Trash key={folderId} folderId={/^[1-9]\d{0,14}$/.test(folderId) ? Number(folderId) : Number.MAX_SAFE_INTEGER} />
  );
}

/** `folderId`: 0 = the trash itself. */
function Trash({ folderId }: { readonly folderId: number }): ReactNode {
  const navigate = useNavigate();
  const isNarrow = useMedia("(max-width: 639px)");
  const [answer, setAnswer] = useState<ListTrashResponse>();
  const days = answer?.retentionDays ?? 0;
  const folders = answer?.folders.map(entryFromWire) ?? [];
  const folder = folders.at(-1);
  const waits = days === 0 ? "until you delete it permanently" : `for ${formatItems(days, "day")}`;
  const trash = useListing<Uint8Array>({
    viewKey: "trash",
    label: "Deleted items",
    load: async (cursor = new Uint8Array(), signal, order) => {
      const page = await drive.listTrash({ folderId: BigInt(folderId), cursor, order }, { signal });
      // Its entries are stored as deleted now, which must not outlast a restore of the folder.
      forgetFolder(folderId);
      setAnswer(page);
      return pageOf(page);
    },
    isTrash: true,
    isSortedByServer: true,
    actions,
    order: folderId === 0 ? { by: "modified", isDescending: true } : serverOrder,
    dateTitle: "Deleted",
    empty:
      folderId === 0 ? (
        <EmptyNote title="The trash is empty" text={`What you delete waits here ${waits}.`} />
      ) : (
        <EmptyNote title="This folder is empty" text="It is in the trash." />
      ),
  });
  const count = trash.whole?.count ?? trash.rows.count ?? 0;
  // What the user deleted from other people's folders stays. How much that is is known once all rows are loaded.
  const ownCount =
    count - idsInRange(trash.rows, 0, (trash.rows.count ?? 0) - 1).filter((id) => !may("purge", id)).length;
  const doomed = ownCount === count ? formatItems(count, "item") : "your own items";
  const askToEmpty = () => askToDelete(doomed, () => void emptyTrash().catch(tellFailure));
  const restore = async (entry: DriveEntry) => {
    await restoreEntries([entry]);
    const isRestored = entriesOf([entry.id])[0]?.trashedAtMs === 0;
    if (isRestored) await navigate({ to: "/f/$folderId", params: { folderId: String(entry.id) }, replace: true });
  };
  const limit = `${isNarrow ? "kept for" : "deleted permanently after"} ${formatItems(days, "day")}`;
  const rule = days === 0 ? "kept until you empty the trash" : limit;
  const source = {
    ...trash,
    summary: count > 0 && (
      <>
        {trash.summary} · {rule}
      </>
    ),
    onUp: () => void (folder && navigate(addressOf(folders.at(-2)))),
  };
  const buttons =
    folder === undefined ? (
      ownCount > 0 && <Button onClick={askToEmpty}>Empty the trash</Button>
    ) : (
      <Button aria-label="Restore folder" onClick={() => void restore(folder)}>
        <RotateCcw size={16} aria-hidden />
        {!isNarrow && "Restore folder"}
      </Button>
    );
  const lead = folder && <TrashPath above={folders.slice(0, -1)} name={folder.name} />;
  return <ListingSheet title={folder?.name ?? "Trash"} lead={lead} source={source} buttons={buttons} />;
}

function addressOf(folder: DriveEntry | undefined) {
  return folder === undefined
    ? ({ to: "/trash" } as const)
    : ({ to: "/trash/$folderId", params: { folderId: String(folder.id) } } as const);
}

/** The trash, the last two folders above, and the folder's name. A phone shows only an arrow to the folder above. */
function TrashPath({ above, name }: { readonly above: readonly DriveEntry[]; readonly name: string }): ReactNode {
  const isNarrow = useMedia("(max-width: 639px)");
  const parent = above.at(-1);
  return (
    <nav aria-label="Breadcrumb" className={crumbStyles["nav"]}>
      <ol className={crumbStyles["list"]}>
        {isNarrow ? (
          <li>
            <Link
              {...addressOf(parent)}
              className={crumbStyles["more"]}
              aria-label={`Up to ${parent?.name ?? "Trash"}`}
            >
              <ArrowLeft size={20} />
            </Link>
          </li>
        ) : (
          [undefined, ...above.slice(-2)].map((folder) => (
            <li key={folder?.id ?? 0} className={crumbStyles["crumb"]}>
              <Link {...addressOf(folder)} activeOptions={{ exact: true }} className={crumbStyles["link"]}>
                {folder?.name ?? "Trash"}
              </Link>
              <ChevronRight size={16} className={crumbStyles["divider"]} aria-hidden />
              {folder === undefined && above.length > 2 && (
                <>
                  … <ChevronRight size={16} className={crumbStyles["divider"]} aria-hidden />
                </>
              )}
            </li>
          ))
        )}
        <li className={crumbStyles["crumb"]}>
          <h1 className={crumbStyles["current"]} aria-current="page" title={name}>
            {name}
          </h1>
        </li>
      </ol>
    </nav>
  );
}

function pageOf(page: ListTrashResponse): ListingPage<Uint8Array> {
  const isExpiring = (page.retentionDays ?? 0) > 0;
  return {
    rows: page.entries.map((entry, row) => ({
      entry,
      note: `${peopleText(page.origins[row])}${isExpiring ? `${expiryText(safeInteger(page.expiresAtMs[row] ?? 0n))} · ` : ""}${originText(page.origins[row])}`,
      place: peopleText(page.origins[row]) + originText(page.origins[row]),
      atMs: safeInteger(entry.trashedAtMs),
    })),
    next: page.cursor.length > 0 ? page.cursor : undefined,
    totalCount: page.totalCount,
  };
}

function expiryText(expiresAtMs: number): string {
  if (expiresAtMs === 0) return "stays for its pinned version";
  const days = Math.round((expiresAtMs - nowMs()) / dayMs);
  return days < 1 ? "less than a day left" : `${formatItems(days, "day")} left`;
}

/** Who deleted an entry and whose it is, unless that is all the user. It ends with a separator. */
function peopleText({ trashedBy, owner }: Partial<TrashOrigin> = {}): string {
  const deleter = trashedBy === undefined ? "" : `deleted by ${nameFor(trashedBy, useChrome.getState().email)} · `;
  return `${deleter}${owner === undefined ? "" : `belongs to ${nameOf(owner)} · `}`;
}

/** Describes the former folder of an entry. */
function originText(origin: TrashOrigin | undefined): string {
  if (origin === undefined) return "";
  if (origin.path === "" && origin.owner !== undefined) return "its folder is gone";
  return origin.path === "" ? "its folder is gone · goes back to My files" : `from ${formatFolderPath(origin.path)}`;
}

function askToDelete(what: string, onConfirm: () => void): void {
  openDialog({
    kind: "confirm",
    title: `Delete ${what} permanently?`,
    text: "This cannot be undone.",
    verb: "Delete permanently",
    onConfirm,
  });
}

function tellFailure(thrown: unknown): void {
  const { title, advice } = explainFailure(thrown);
  showToast(`Nothing was deleted. ${title}`, { detail: advice, isError: true });
}
