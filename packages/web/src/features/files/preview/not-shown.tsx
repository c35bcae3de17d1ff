import { Download } from "lucide-react";
import type { ReactNode } from "react";
import { t } from "../../../lib/i18n.ts";
import { Button } from "../../../ui/button.tsx";
import { TypeTile } from "../../../ui/type-tile.tsx";
import { downloadEntries } from "../download.ts";
import { useLoadedEntry } from "../drive-store.ts";
import type { DriveEntry } from "../model/entry.ts";
import { downloadVersion } from "../start-download.ts";
import styles from "./not-shown.module.css";

/** Explains why a file has no preview, and offers to download it. */
export function NotShown({ entry, reason }: { readonly entry: DriveEntry; readonly reason: string }): ReactNode {
  const atMs = entry.past?.atMs;
  const isOlderVersion = useLoadedEntry(entry.id, atMs)?.versionId !== entry.versionId;
  const download = () => (isOlderVersion ? downloadVersion(entry) : void downloadEntries([entry.id], atMs));
  return (
    <div className={styles.place}>
      <TypeTile entry={entry} className={styles.tile} />
      <h2>{t("No preview available")}</h2>
      <p>{reason}</p>
      {entry.past?.isContentMissing !== true && (
        <Button look="primary" size="large" onClick={download}>
          <Download size={20} strokeWidth={1.75} />
          {t("Download")}
        </Button>
      )}
    </div>
  );
}
