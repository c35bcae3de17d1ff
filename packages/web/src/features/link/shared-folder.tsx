import { useParams } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { Breadcrumbs } from "../files/breadcrumbs.tsx";
import { FolderList, useShownFolder } from "../files/drive-page.tsx";
import { useDrive } from "../files/drive-store.ts";
import { ViewButtons } from "../files/file-list.tsx";
import { DownloadButton, LinkHeading, sizeWords } from "./link-heading.tsx";
import styles from "./link.module.css";
import type { OpenLink } from "./visit.ts";

/** The folder of a link, or one below it, in the Drive's own list. */
export function SharedFolder({ link }: { readonly link: OpenLink }): ReactNode {
  const rootId = link.entryId;
  const params: { readonly folderId?: string } = useParams({ strict: false });
  const folderId = useShownFolder(
    /^\d{1,15}$/.test(params.folderId ?? "") ? Number(params.folderId) || rootId : rootId,
  );
  const folder = useDrive((state) => state.entries.get(folderId));
  const size = folder?.below && sizeWords({ ...folder.below, isFolder: true, sizeBytes: folder.sizeBytes });
  return (
    <main className={styles["shown"]}>
      <LinkHeading link={link} facts={size ?? ""}>
        {folder === undefined ? <h1>{link.name}</h1> : <Breadcrumbs folderId={folderId} rootId={rootId} />}
      </LinkHeading>
      <div className={styles["view"]}>
        <ViewButtons viewKey={folderId} />
      </div>
      {folder !== undefined && folder.childCount > 0 && (
        <DownloadButton id={folderId} label={folderId === rootId ? "Download all" : "Download this folder"} />
      )}
      <div className={styles["sheet"]}>
        <FolderList key={folderId} folderId={folderId} rootId={rootId} />
      </div>
    </main>
  );
}
