import { roles, safeInteger } from "@holdfast/base";
import type { ListTrashResponse } from "@holdfast/proto/drive/v1/drive";
import type { TeamFolder, TrashOrigin } from "@holdfast/proto/master/v1/master";
import { Link, useNavigate, useParams } from "@tanstack/react-router";
import { ArrowLeft, ChevronDown, ChevronRight, RotateCcw, Trash2 } from "lucide-react";
import { useState, type ReactNode } from "react";
import { explainFailure } from "../../lib/failure.ts";
import { formatFolderPath, formatItems } from "../../lib/format.ts";
import { nameFor, nameOf } from "../../lib/profile-words.ts";
import { drive } from "../../lib/rpc.ts";
import { nowMs } from "../../lib/time.ts";
import { Button } from "../../ui/button.tsx";
import { useChrome } from "../../ui/chrome-store.ts";
import { EmptyNote } from "../../ui/empty-note.tsx";
import { openDialog, openMenu } from "../../ui/overlay-store.ts";
import { showToast } from "../../ui/toast-store.ts";
import { useMedia } from "../../ui/use-media.ts";
import { useTeamFolders } from "../sharing/team-client.ts";
import teamStyles from "../sharing/teams.module.css";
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

/**
 * `/trash`: deleted entries, newest first. `/trash/team/:teamFolderId`: those of a team folder. `/trash/:folderId`: what is
 * in a deleted folder.
 */
export function TrashPage(): ReactNode {
  const params: { readonly folderId?: string; readonly teamFolderId?: string } = useParams({ strict: false });
  const [folderId, teamFolderId] = [idOf(params.folderId), idOf(params.teamFolderId)];
  return <Trash key={`${folderId} ${teamFolderId}`} folderId={folderId} teamFolderId={BigInt(teamFolderId)} />;
}

/** 0 for none. No entry has the highest id, so a malformed one is not found. */
function idOf(text: string | undefined): number {
  if (text === undefined) return 0;
  return /^[1-9]\d{0,14}$/.test(text) ? Number(text) : Number.MAX_SAFE_INTEGER;
}

/** `folderId`: 0 = the trash itself. `teamFolderId`: 0 = the user's own. */
function Trash({ folderId, teamFolderId }: { readonly folderId: number; readonly teamFolderId: bigint }): ReactNode {
  const navigate = useNavigate();
  const isNarrow = useMedia("(max-width: 639px)");
  const [answer, setAnswer] = useState<ListTrashResponse>();
  const days = answer?.retentionDays ?? 0;
  const folders = answer?.folders.map(entryFromWire) ?? [];
  const folder = folders.at(-1);
  const managed = (useTeamFolders().data ?? []).filter(({ role }: { role: number }) => role === roles.owner);
  const team = managed.find(({ entryId, teamId }) => entryId === teamFolderId || Number(teamId) === folder?.ownerId);
  const waits = days === 0 ? "until you delete it permanently" : `for ${formatItems(days, "day")}`;
  const trash = useListing<Uint8Array>({
    viewKey: "trash",
    label: "Deleted items",
    input: String(teamFolderId),
    load: async (cursor = new Uint8Array(), signal, order) => {
      const page = await drive.listTrash({ folderId: BigInt(folderId), teamFolderId, cursor, order }, { signal });
      // Its entries are stored as deleted now, which must not outlast a restore of the folder.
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
          text={`What ${teamFolderId === 0n ? "you" : "its members"} delete waits here ${waits}.`}
        />
      ) : (
        <EmptyNote title="This folder is empty" text="It is in the trash." />
      ),
  });
  const count = trash.whole?.count ?? trash.rows.count ?? 0;
  // What the user deleted from other people's folders stays. How much that is is known once all rows are loaded.
  const ownCount =
    count - idsInRange(trash.rows, 0, (trash.rows.count ?? 0) - 1).filter((id) => !may("purge", id)).length;
  const doomed = ownCount === count ? formatItems(count, "item") : "your own items";
  const askToEmpty = () => askToDelete(doomed, () => void emptyTrash(teamFolderId || undefined).catch(tellFailure));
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

/** Switches between the user's own trash and those of the team folders that they manage. */
function TrashChoice({
  managed,
  team,
}: {
  readonly managed: readonly TeamFolder[];
  readonly team: TeamFolder | undefined;
}): ReactNode {
  const navigate = useNavigate();
  const choose = (anchor: Element) =>
    openMenu({
      label: "Whose trash",
      anchor,
      items: [undefined, ...managed].map((one) => ({
        label: one?.name ?? "My files",
        onSelect: () => void navigate(addressOf(undefined, one)),
      })),
    });
  const name = team?.name ?? "My files";
  return (
    <Button aria-label={`Whose trash: ${name}`} aria-haspopup="menu" onClick={(event) => choose(event.currentTarget)}>
      <span className={teamStyles["chosen"]}>{name}</span>
      <ChevronDown size={16} aria-hidden />
    </Button>
  );
}

/** Without a folder: the trash itself. */
function addressOf(folder: DriveEntry | undefined, team: TeamFolder | undefined) {
  if (folder === undefined && team !== undefined)
    return { to: "/trash/team/$teamFolderId", params: { teamFolderId: String(team.entryId) } } as const;
  return folder === undefined
    ? ({ to: "/trash" } as const)
    : ({ to: "/trash/$folderId", params: { folderId: String(folder.id) } } as const);
}

/** The trash, the last two folders above, and the folder's name. A phone shows only an arrow to the folder above. */
function TrashPath({
  above,
  name,
  team,
}: {
  readonly above: readonly DriveEntry[];
  readonly name: string;
  readonly team: TeamFolder | undefined;
}): ReactNode {
  const isNarrow = useMedia("(max-width: 639px)");
  const parent = above.at(-1);
  return (
    <nav aria-label="Breadcrumb" className={crumbStyles["nav"]}>
      <ol className={crumbStyles["list"]}>
        {isNarrow ? (
          <li>
            <Link
              {...addressOf(parent, team)}
              className={crumbStyles["more"]}
              aria-label={`Up to ${parent?.name ?? "Trash"}`}
            >
              <ArrowLeft size={20} />
            </Link>
          </li>
        ) : (
          [undefined, ...above.slice(-2)].map((folder) => (
            <li key={folder?.id ?? 0} className={crumbStyles["crumb"]}>
              <Link {...addressOf(folder, team)} activeOptions={{ exact: true }} className={crumbStyles["link"]}>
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

/** `isOfTeam`: all belongs to one team folder, so no row says that. */
function pageOf(page: ListTrashResponse, isOfTeam: boolean): ListingPage<Uint8Array> {
  const people = page.origins.map((origin) => peopleText(isOfTeam ? { ...origin, owner: undefined } : origin));
  const isExpiring = (page.retentionDays ?? 0) > 0;
  return {
    rows: page.entries.map((entry, row) => ({
      entry,
      note: `${people[row] ?? ""}${isExpiring ? `${expiryText(safeInteger(page.expiresAtMs[row] ?? 0n))} · ` : ""}${originText(page.origins[row])}`,
      place: (people[row] ?? "") + originText(page.origins[row]),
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
