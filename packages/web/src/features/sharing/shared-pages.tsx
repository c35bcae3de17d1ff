import { roleName, sharedWithMeId, teamFoldersId } from "@holdfast/base";
import type { ReceivedShare, SharedEntry } from "@holdfast/proto/master/v1/shares";
import { Eye } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formatFolderPath, formatWhen } from "../../lib/format.ts";
import { t } from "../../lib/i18n.ts";
import { nameOf } from "../../lib/profile-words.ts";
import { shares } from "../../lib/share-client.ts";
import { Button } from "../../ui/button.tsx";
import { EmptyNote } from "../../ui/empty-note.tsx";
import { useNow } from "../../ui/hooks/use-now.ts";
import { openDialog, openMenu } from "../../ui/overlay-store.ts";
import { isGuest } from "../auth/session.ts";
import { entryActions, openActions } from "../files/actions.ts";
import { folderName } from "../files/drive-store.ts";
import { ListingSheet, useListing, type ListingPage } from "../files/list/listing.tsx";
import type { EntryAction } from "../files/list/row-source.ts";
import { serverOrder } from "../files/model/entry-order.ts";
import { setHidden } from "../files/received-shares.ts";
import { useCollections } from "./collection-client.ts";
import { describeExpiry } from "./model/access.ts";
import { formatNames } from "./model/names.ts";
import { OffersButton } from "./offers-button.tsx";

const hiddenActions: readonly EntryAction[] = [
  ...openActions,
  {
    label: t("Show again"),
    icon: Eye,
    barWord: t("Show again"),
    rowLabel: (name) => t("Show again: {name}", { name }),
    run: (ids) => setHidden(ids, false),
  },
];

/** `/shared`: the items that other people share with the user. */
export function SharedWithMePage(): ReactNode {
  return <ReceivedPage folderId={sharedWithMeId} />;
}

/** `/teams`: the team folders of which the user is a member. */
export function MyTeamFoldersPage(): ReactNode {
  return <ReceivedPage folderId={teamFoldersId} />;
}

/** Lists a virtual folder. A button switches to the items that the user has hidden. */
function ReceivedPage({ folderId }: { readonly folderId: number }): ReactNode {
  const [isHidden, showHidden] = useState(false);
  const [hiddenCount, setHiddenCount] = useState(0);
  const title = isHidden ? t("Hidden items") : folderName(folderId);
  const source = useListing({
    viewKey: "shared",
    label: title,
    input: title,
    order: serverOrder,
    actions: isHidden ? hiddenActions : entryActions,
    load: async (_cursor: undefined, signal) => {
      const received = (await shares.listSharedWithMe({}, { signal })).shares;
      // The sidebar has no link to "Team folders" while all of them are hidden, so "Shared with me" offers them too.
      const all = received.filter(
        (share) => Number(share.entry?.parentId) === folderId || (share.isHidden && folderId === sharedWithMeId),
      );
      setHiddenCount(all.filter((share) => share.isHidden).length);
      return { rows: all.filter((share) => share.isHidden === isHidden).map(receivedRow) };
    },
    empty: isHidden ? (
      <EmptyNote
        title={t("No hidden items")}
        text={t("Items that you hide appear here. They are still shared with you.")}
      />
    ) : folderId === teamFoldersId ? (
      <EmptyNote
        title={hiddenCount > 0 ? t("All team folders are hidden") : t("You have no team folders")}
        text={t("A team folder appears here when one of its managers adds you.")}
      />
    ) : (
      <EmptyNote
        title={hiddenCount > 0 ? t("All shared items are hidden") : t("Nothing is shared with you")}
        text={t("Files and folders that other people share with you appear here.")}
      />
    ),
  });
  const toggle = (isHidden || hiddenCount > 0) && (
    <Button onClick={() => showHidden(!isHidden)}>
      {isHidden ? t("Back") : t("Hidden ({count, number})", { count: hiddenCount })}
    </Button>
  );
  const buttons = (
    <>
      {!isGuest() && <OffersButton />}
      {toggle}
    </>
  );
  return <ListingSheet title={title} source={source} listKey={title} buttons={buttons} />;
}

function receivedRow({ entry, owner, expiresAtMs }: ReceivedShare) {
  const role = t(
    "{role, select, viewer {You can view} commenter {You can comment} editor {You can edit} other {You can manage}}",
    {
      role: roleName(entry?.role),
    },
  );
  const note = [nameOf(owner), role, describeExpiry(expiresAtMs)].filter(Boolean).join(" · ");
  return { entry, note, place: folderName(Number(entry?.parentId)) };
}

/** `/shared-by-me`: the files and folders that the user has shared. */
export function SharedByMePage(): ReactNode {
  const source = useListing({
    viewKey: "sharedByMe",
    label: t("Shared by me"),
    orderTitle: t("Oldest first"),
    load: loadSharedByMe,
    empty: (
      <EmptyNote title={t("You haven’t shared anything yet")} text={t("Select a file or folder and choose Share.")} />
    ),
  });
  return <ListingSheet title={t("Shared by me")} source={source} buttons={!isGuest() && <SharedCollections />} />;
}

/** Lists the user's shared albums and links to several items, which have no rows because they are not files. */
function SharedCollections(): ReactNode {
  const nowMs = useNow();
  const shared = useCollections().data?.filter(({ linkCount, grantees }) => linkCount + grantees.length > 0) ?? [];
  const label = t("Albums and selections ({count, number})", { count: shared.length });
  const items = shared.toReversed().map(({ collectionId, name, createdAtMs }) => ({
    label: `${name} · ${formatWhen(Number(createdAtMs), nowMs)}`,
    onSelect: () => openDialog({ kind: "collection", collectionId: Number(collectionId) }),
  }));
  return (
    shared.length > 0 && (
      <Button aria-haspopup="menu" onClick={({ currentTarget: anchor }) => openMenu({ label, anchor, items })}>
        {label}
      </Button>
    )
  );
}

/** Loads all pages at once, because the list is sorted in the browser. */
async function loadSharedByMe(_cursor: undefined, signal: AbortSignal): Promise<ListingPage<undefined>> {
  const all: SharedEntry[] = [];
  let cursor: Uint8Array = new Uint8Array();
  do {
    const page = await shares.listSharedByMe({ limit: 1000, cursor }, { signal });
    all.push(...page.entries);
    cursor = page.cursor;
  } while (cursor.length > 0);
  return { rows: all.map(givenRow) };
}

function givenRow({ entry, folderPath, shares: firstShares, shareCount, linkCount }: SharedEntry) {
  const names = formatNames(
    firstShares.slice(0, 3).map(({ grantee }) => nameOf(grantee)),
    shareCount,
  );
  const place = formatFolderPath(folderPath);
  const note = [
    names !== "" && t("Shared with {names}", { names }),
    linkCount > 0 && t("{count, plural, one {# public link} other {# public links}}", { count: linkCount }),
    t("in {folder}", { folder: place }),
  ];
  return { entry, place, note: note.filter(Boolean).join(" · ") };
}
