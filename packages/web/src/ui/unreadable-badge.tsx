import type { UnreadableReason } from "@holdfast/base";
import { TriangleAlert } from "lucide-react";
import type { ReactNode } from "react";
import styles from "./unreadable-badge.module.css";

/** What the page says about a file that can't be read. */
export const unreadableTexts: Readonly<Record<UnreadableReason, { readonly label: string; readonly advice: string }>> =
  {
    away: {
      label: "Unavailable",
      advice: "The disks with its content are not running. Try again later, or ask an administrator.",
    },
    lost: {
      label: "Lost",
      advice: "Its content is lost. Upload it again, or restore an older version.",
    },
  };

/** Marks a file or version that can't be read. Shows nothing without a reason. */
export function UnreadableBadge({ reason }: { readonly reason: UnreadableReason | undefined }): ReactNode {
  if (reason === undefined) return null;
  const { label, advice } = unreadableTexts[reason];
  return (
    <span className={`${styles["badge"]} ${reason === "lost" ? styles["lost"] : ""}`} title={advice}>
      <TriangleAlert size={13} aria-hidden />
      {label}
    </span>
  );
}
