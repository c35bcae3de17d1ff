import { Download } from "lucide-react";
import { lazy, Suspense, type ReactNode } from "react";
import { formatLastMinute, formatSize } from "../../lib/format.ts";
import { t } from "../../lib/i18n.ts";
import { initialsOf } from "../../lib/initials.ts";
import { pageTitle } from "../../ui/brand.tsx";
import { Button } from "../../ui/button.tsx";
import { downloadEntries } from "../files/download.ts";
import styles from "./link.module.css";
import type { OpenLink } from "./visit.ts";

const SaveCopyButton = lazy(() => import("./save-copy.tsx").then((module) => ({ default: module.SaveCopyButton })));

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
  const expiry = expiresAtMs !== undefined && t("Available until {date}", { date: formatLastMinute(expiresAtMs) });
  return (
    <div className={styles.heading}>
      <title>{pageTitle(link.name)}</title>
      {name !== "" && (
        <p className={styles.sharer} data-initials={initialsOf({ name, email: "" })}>
          {isUploadOnly
            ? t("{name} is requesting files from you", { name })
            : t("{name} shared this with you", { name })}
        </p>
      )}
      {children}
      <p className={styles.facts}>{[facts, expiry].filter(Boolean).join(" · ")}</p>
    </div>
  );
}

/** Describes a size, such as "71 files · 486 MB". The text is empty if the size is unknown. */
export function sizeWords({ isFolder, fileCount, sizeBytes }: Pick<OpenLink, "isFolder" | "fileCount" | "sizeBytes">) {
  if (sizeBytes === undefined) return "";
  const size = formatSize(sizeBytes);
  return isFolder ? t("{count, plural, one {# file} other {# files}} · {size}", { count: fileCount, size }) : size;
}

interface LinkButtonsProps {
  readonly link: OpenLink;
  /** The item to download or save, and the label of its download button. It is absent for an empty folder. */
  readonly download: { readonly id: number; readonly label: string } | undefined;
  readonly children?: ReactNode;
}

/** The main buttons of the public link page. On a phone, they are shown at the bottom of the screen. */
export function LinkButtons({ link, download, children }: LinkButtonsProps): ReactNode {
  return (
    <div className={styles.download}>
      <Suspense>
        {children}
        {download !== undefined && link.maySaveCopy && <SaveCopyButton id={download.id} />}
      </Suspense>
      {download !== undefined && (
        <Button look="primary" size="large" onClick={() => void downloadEntries([download.id])}>
          <Download size={20} strokeWidth={1.75} aria-hidden />
          {download.label}
        </Button>
      )}
    </div>
  );
}
