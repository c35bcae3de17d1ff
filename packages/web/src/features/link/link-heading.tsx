import { formatBytes } from "@holdfast/base";
import { Download } from "lucide-react";
import type { ReactNode } from "react";
import { formatItems, formatLastMinute } from "../../lib/format.ts";
import { initialsOf } from "../../lib/initials.ts";
import { Button } from "../../ui/button.tsx";
import { downloadEntries } from "../files/download.ts";
import styles from "./link.module.css";
import type { OpenLink } from "./visit.ts";

interface LinkHeadingProps {
  readonly link: OpenLink;
  /** Details such as the size, which can be empty. The link's expiry date is appended. */
  readonly facts: string;
  /** The title, with its `h1`. */
  readonly children: ReactNode;
}

/** Shows who shared the link, its title and its expiry date. */
export function LinkHeading({ link, facts, children }: LinkHeadingProps): ReactNode {
  const { sharerName: name, expiresAtMs, isUploadOnly } = link;
  const until = expiresAtMs === 0 ? "" : `until ${formatLastMinute(expiresAtMs)}`;
  return (
    <div className={styles["heading"]}>
      <title>{`${link.name} · Holdfast`}</title>
      {name !== "" && (
        <p className={styles["sharer"]} data-initials={initialsOf({ name, email: "" })}>
          {name} {isUploadOnly ? "asks you for files" : "shares with you"}
        </p>
      )}
      {children}
      <p className={styles["facts"]}>{[facts, until].filter(Boolean).join(" · ")}</p>
    </div>
  );
}

/** Describes a size, such as "71 files · 486 MB". The text is empty if the size is unknown. */
export function sizeWords({ isFolder, fileCount, sizeBytes }: Pick<OpenLink, "isFolder" | "fileCount" | "sizeBytes">) {
  if (sizeBytes === undefined) return "";
  return `${isFolder ? `${formatItems(fileCount, "file")} · ` : ""}${formatBytes(sizeBytes)}`;
}

/** The page's main button. On a phone it is at the bottom. */
export function DownloadButton({ id, label }: { readonly id: number; readonly label: string }): ReactNode {
  return (
    <div className={styles["download"]}>
      <Button look="primary" size="large" onClick={() => void downloadEntries([id])}>
        <Download size={20} strokeWidth={1.75} aria-hidden />
        {label}
      </Button>
    </div>
  );
}
