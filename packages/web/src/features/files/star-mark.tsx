import { Star } from "lucide-react";
import type { ReactNode } from "react";
import { useDrive } from "./drive-store.ts";
import styles from "./star-mark.module.css";

/** The star beside the name of a starred entry. */
export function StarMark({ id }: { readonly id: number }): ReactNode {
  const isStarred = useDrive((state) => state.starredIds.has(id));
  if (!isStarred) return null;
  return (
    <span className={styles["star"]} role="img" aria-label="Starred">
      <Star size={14} fill="currentColor" aria-hidden />
    </span>
  );
}
