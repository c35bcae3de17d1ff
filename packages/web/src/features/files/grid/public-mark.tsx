import { Globe } from "lucide-react";
import type { ReactNode } from "react";
import { t } from "../../../lib/i18n.ts";
import type { DriveEntry } from "../model/entry.ts";
import styles from "./public-mark.module.css";

/** The label of an entry that is public through S3, either completely or in part. */
export function PublicMark({ entry }: { readonly entry: DriveEntry }): ReactNode {
  const label = entry.isPartlyPublic ? t("Partly public") : t("Public");
  return (
    <span className={styles["mark"]} role="img" aria-label={label} data-tip={label}>
      <Globe size={14} aria-hidden />
      <span>{label}</span>
    </span>
  );
}
