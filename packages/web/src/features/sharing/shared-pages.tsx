import { listWords, sharedWithMeName } from "@holdfast/base";
import type { ReceivedShare, SharedEntry } from "@holdfast/proto/master/v1/shares";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import { Eye } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formatCount, formatFolderPath, formatItems } from "../../lib/format.ts";
import { formatRole, nameOf } from "../../lib/profile-words.ts";
import { shares } from "../../lib/share-client.ts";
import { Button } from "../../ui/button.tsx";
import { EmptyNote } from "../../ui/empty-note.tsx";
import { entryActions, openActions } from "../files/actions.ts";
import { ListingSheet, useListing, type ListingPage } from "../files/listing.tsx";
import { serverOrder } from "../files/model/entry-order.ts";
import { setHidden } from "../files/received-shares.ts";
import type { EntryAction } from "../files/row-source.ts";
import { OffersButton } from "./transfer-dialog.tsx";

const hiddenActions: readonly EntryAction[] = [
  ...openActions,
  {
    label: "Show again",
    icon: Eye,
    barWord: "Show again",
    rowLabel: (name) => `Show again: ${name}`,
    run: (ids) => setHidden(ids, false),
  },
];

/** `/shared`: what others share with the user, and team folders; or those of them that the user has hidden. */
export function SharedWithMePage(): ReactNode {
  const [isHidden, showHidden] = useState(false);
  const [hiddenCount, setHiddenCount] = useState(0);
  const title = isHidden ? "Hidden shares" : sharedWithMeName;
  const source = useListing({
    viewKey: "shared",
    label: title,
    input: title,
    order: serverOrder,
    actions: isHidden ? hiddenActions : entryActions,
    load: async (_cursor: undefined, signal) => {
      const all = (await shares.listSharedWithMe({}, { signal })).shares;
      setHiddenCount(all.filter((share) => share.isHidden).length);
      return { rows: all.filter((share) => share.isHidden === isHidden).map(receivedRow) };
    },
    empty: isHidden ? (
      <EmptyNote title="Nothing is hidden" text="What you hide stays shared with you, and waits here." />
    ) : (
      <EmptyNote
        title={hiddenCount > 0 ? "All is hidden" : "Nothing is shared with you"}
        text="Files and folders that others share with you appear here."
      />
    ),
  });
  const toggle = (isHidden || hiddenCount > 0) && (
    <Button onClick={() => showHidden(!isHidden)}>{isHidden ? "Back" : `Hidden (${formatCount(hiddenCount)})`}</Button>
  );
  const buttons = (
    <>
      <OffersButton />
      {toggle}
    </>
  );
  return <ListingSheet title={title} source={source} listKey={title} buttons={buttons} />;
}

function receivedRow({ entry, owner }: ReceivedShare) {
  const from = owner?.kind === ProfileKind.TEAM ? "Team folder" : nameOf(owner);
  return { entry, note: `${from} · you ${formatRole(entry?.role)}`, place: sharedWithMeName };
}

/** `/shared-by-me`: the user's own files and folders that have shares or links. */
export function SharedByMePage(): ReactNode {
  const source = useListing({
    viewKey: "sharedByMe",
    label: "Shared by me",
    orderTitle: "First added",
    load: loadSharedByMe,
    empty: <EmptyNote title="You share nothing" text="Select a file or folder and choose Share." />,
  });
  return <ListingSheet title="Shared by me" source={source} />;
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

function givenRow({ entry, folderPath, shares: first, shareCount, linkCount }: SharedEntry) {
  const names = first.slice(0, 3).map(({ grantee }) => nameOf(grantee));
  const people = listWords(
    shareCount > names.length ? [...names, `${formatCount(shareCount - names.length)} more`] : names,
  );
  const place = formatFolderPath(folderPath);
  const note = [people !== "" && `With ${people}`, linkCount > 0 && formatItems(linkCount, "link"), `in ${place}`];
  return { entry, place, note: note.filter(Boolean).join(" · ") };
}
