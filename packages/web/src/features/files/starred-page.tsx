import type { ReactNode } from "react";
import { formatFolderPath } from "../../lib/format.ts";
import { t } from "../../lib/i18n.ts";
import { drive } from "../../lib/rpc.ts";
import { EmptyNote } from "../../ui/empty-note.tsx";
import { ListingSheet, useListing, type ListingPage } from "./list/listing.tsx";

/** The page at `/starred`. It lists starred files and folders, most recently starred first. */
export function StarredPage(): ReactNode {
  const starred = useListing({
    viewKey: "starred",
    label: t("Starred items"),
    orderTitle: t("Recently starred"),
    load,
    empty: (
      <EmptyNote
        title={t("No starred items")}
        text={t("Select a file or folder and choose Star to add it to this list.")}
      />
    ),
  });
  return <ListingSheet title={t("Starred")} source={starred} />;
}

async function load(_cursor: undefined, signal: AbortSignal): Promise<ListingPage<undefined>> {
  const { entries } = await drive.listStarred({}, { signal });
  return { rows: entries.map(({ entry, folderPath }) => ({ entry, note: formatFolderPath(folderPath) })) };
}
