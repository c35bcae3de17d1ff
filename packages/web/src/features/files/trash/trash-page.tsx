import { roles } from "@holdfast/base";
import type { ListTrashResponse } from "@holdfast/proto/drive/v1/drive";
import { useNavigate, useParams } from "@tanstack/react-router";
import { RotateCcw, Trash2 } from "lucide-react";
import { useState, type ReactNode } from "react";
import { explainFailure } from "../../../lib/failure.ts";
import { formatItems } from "../../../lib/format.ts";
import { drive } from "../../../lib/rpc.ts";
import { Button } from "../../../ui/button.tsx";
import { EmptyNote } from "../../../ui/empty-note.tsx";
import { openDialog } from "../../../ui/overlay-store.ts";
import { showToast } from "../../../ui/toast-store.ts";
import { useIsNarrow } from "../../../ui/use-media.ts";
import { useTeamFolders } from "../../sharing/team-client.ts";
import { openActions } from "../actions.ts";
import { entriesOf, forgetFolder } from "../drive-store.ts";
import { ListingSheet, useListing } from "../listing.tsx";
import { serverOrder } from "../model/entry-order.ts";
import { entryFromWire, type DriveEntry } from "../model/entry.ts";
import { idsInRange } from "../model/rows.ts";
import { emptyTrash, purgeEntries, restoreEntries } from "../operations.ts";
import { may } from "../permissions.ts";
import type { EntryAction } from "../row-source.ts";
import { addressOf, TrashChoice, TrashPath } from "./trash-navigation.tsx";
import { pageOf } from "./trash-rows.ts";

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

/**
 * `/trash`: deleted entries, newest first. `/trash/team/:teamFolderId`: those of a team folder. `/trash/:folderId`: what is
 * in a deleted folder.
 */
export function TrashPage(): ReactNode {
  const params: { readonly folderId?: string; readonly teamFolderId?: string } = useParams({ strict: false });
  const [folderId, teamFolderId] = [idOf(params.folderId), idOf(params.teamFolderId)];
  return <Trash key={`${folderId} ${teamFolderId}`} folderId={folderId} teamFolderId={BigInt(teamFolderId)} />;
}

/** Parses an id from the URL; 0 if it is absent. A malformed id becomes one that no entry has, so it is not found. */
function idOf(text: string | undefined): number {
  if (text === undefined) return 0;
  return /^[1-9]\d{0,14}$/.test(text) ? Number(text) : Number.MAX_SAFE_INTEGER;
}

/** Shows a deleted folder, or the trash itself if `folderId` is 0. A `teamFolderId` of 0 selects the user's own trash. */
function Trash({ folderId, teamFolderId }: { readonly folderId: number; readonly teamFolderId: bigint }): ReactNode {
  const navigate = useNavigate();
  const isNarrow = useIsNarrow();
  const [answer, setAnswer] = useState<ListTrashResponse>();
  const days = answer?.retentionDays ?? 0;
  const folders = answer?.folders.map(entryFromWire) ?? [];
  const folder = folders.at(-1);
  const managed = (useTeamFolders().data ?? []).filter(({ role }: { role: number }) => role === roles.owner);
  const team = managed.find(({ entryId, teamId }) => entryId === teamFolderId || Number(teamId) === folder?.ownerId);
  const retentionText = days === 0 ? "until you delete it permanently" : `for ${formatItems(days, "day")}`;
  const trash = useListing<Uint8Array>({
    viewKey: "trash",
    label: "Deleted items",
    input: String(teamFolderId),
    load: async (cursor = new Uint8Array(), signal, order) => {
      const page = await drive.listTrash({ folderId: BigInt(folderId), teamFolderId, cursor, order }, { signal });
      // The cached listing would still show these entries as deleted after the folder has been restored.
      forgetFolder(folderId);
      setAnswer(page);
      return pageOf(page, teamFolderId !== 0n);
    },
    isTrash: true,
    isSortedByServer: true,
    actions,
    order: folderId === 0 ? { by: "modified", isDescending: true } : serverOrder,
    dateTitle: "Deleted",
    empty:
      folderId === 0 ? (
        <EmptyNote
          title="The trash is empty"
          text={`What ${teamFolderId === 0n ? "you" : "its members"} delete waits here ${retentionText}.`}
        />
      ) : (
        <EmptyNote title="This folder is empty" text="It is in the trash." />
      ),
  });
  const count = trash.whole?.count ?? trash.rows.count ?? 0;
  // Emptying the trash keeps items from other people's folders. Their number is known once all rows are loaded.
  const ownCount =
    count - idsInRange(trash.rows, 0, (trash.rows.count ?? 0) - 1).filter((id) => !may("purge", id)).length;
  const deletedText = ownCount === count ? formatItems(count, "item") : "your own items";
  const askToEmpty = () =>
    askToDelete(deletedText, () => void emptyTrash(teamFolderId || undefined).catch(showFailure));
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
    filters: folderId === 0 && managed.length > 0 ? <TrashChoice managed={managed} team={team} /> : undefined,
    onUp: () => void (folder && navigate(addressOf(folders.at(-2), team))),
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
  const lead = folder && <TrashPath above={folders.slice(0, -1)} name={folder.name} team={team} />;
  return <ListingSheet title={folder?.name ?? "Trash"} lead={lead} source={source} buttons={buttons} />;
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

function showFailure(thrown: unknown): void {
  const { title, advice } = explainFailure(thrown);
  showToast(`Nothing was deleted. ${title}`, { detail: advice, isError: true });
}
