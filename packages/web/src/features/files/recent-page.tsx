import { safeInteger } from "@holdfast/base";
import type { ReactNode } from "react";
import { formatFolderPath } from "../../lib/format.ts";
import { t } from "../../lib/i18n.ts";
import { drive } from "../../lib/rpc.ts";
import { EmptyNote } from "../../ui/empty-note.tsx";
import { ListingSheet, useListing, type ListingPage } from "./list/listing.tsx";
import { usePreviewAddress } from "./use-preview-address.ts";

/** `/recent`: the files that the user has uploaded, changed or opened, newest first. */
export function RecentPage(): ReactNode {
  const { previewId } = usePreviewAddress();
  const recent = useListing({
    viewKey: "recent",
    label: t("Recent files"),
    noun: "file",
    load,
    // Opening a file moves it to the top of the list, which would change the viewer's next and previous files.
    isPaused: previewId !== undefined,
    order: { by: "modified", isDescending: true },
    dateTitle: t("Last used"),
    empty: <EmptyNote title={t("No recent files")} text={t("Files that you upload, change or open appear here.")} />,
  });
  return <ListingSheet title={t("Recent")} source={recent} />;
}

function actionText(reason: string): string {
  if (reason === "uploaded") return t("Uploaded by you");
  return reason === "changed" ? t("Changed by you") : t("Opened by you");
}

async function load(_cursor: undefined, signal: AbortSignal): Promise<ListingPage<undefined>> {
  const { files } = await drive.listRecent({}, { signal });
  return {
    rows: files.map(({ entry, folderPath, atMs, reason }) => ({
      entry,
      note: `${actionText(reason)} · ${formatFolderPath(folderPath)}`,
      place: formatFolderPath(folderPath),
      atMs: safeInteger(atMs),
    })),
  };
}
