import { Link2, Lock, Star, Users } from "lucide-react";
import type { ReactNode } from "react";
import { useDrive } from "../drive-store.ts";
import styles from "./entry-marks.module.css";
import type { DriveEntry } from "../model/entry.ts";

/** The symbols beside the name of an entry that is starred, is shared, has a link, or is locked. */
export function EntryMarks({ entry }: { readonly entry: DriveEntry }): ReactNode {
  const isStarred = useDrive((state) => state.starredIds.has(entry.id));
  const locked = entry.locks?.[0] && `Locked by ${entry.locks[0].holderName}`;
  return (
    <>
      {isStarred && (
        <span className={styles["star"]} role="img" aria-label="Starred">
          <Star size={14} fill="currentColor" aria-hidden />
        </span>
      )}
      {entry.isShared === true && (
        <span className={styles["shared"]} role="img" aria-label="Shared" data-tip="Shared">
          <Users size={14} aria-hidden />
        </span>
      )}
      {entry.hasLink === true && (
        <span className={styles["shared"]} role="img" aria-label="Has a link" data-tip="Has a link">
          <Link2 size={14} aria-hidden />
        </span>
      )}
      {locked !== undefined && (
        <span className={styles["locked"]} role="img" aria-label={locked} data-tip={locked}>
          <Lock size={14} aria-hidden />
        </span>
      )}
    </>
  );
}
