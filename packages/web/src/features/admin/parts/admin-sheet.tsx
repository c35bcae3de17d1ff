import { useId, type ReactNode } from "react";
import { formatClock } from "../../../lib/format.ts";
import sheet from "../../../ui/sheet.module.css";
import { SheetTitle } from "../../../ui/sheet.tsx";
import { useClusterStore } from "../frame/cluster-store.ts";
import { LiveNote } from "../frame/live-note.tsx";
import styles from "./parts.module.css";

interface AdminSheetProps {
  /** The title of the page and of the browser tab. */
  readonly title: string;
  /**
   * Content to show instead of the heading. If this is `null`, the page has no header, so the page itself must tell the
   * user when its data is stale.
   */
  readonly lead?: ReactNode;
  /** Buttons beside the heading. They are hidden while the cluster is not responding. */
  readonly actions?: ReactNode;
  readonly children: ReactNode;
}

/** The main area of an Admin page. It scrolls, and turns grey while the cluster is not responding. */
export function AdminSheet({ title, lead, actions, children }: AdminSheetProps): ReactNode {
  const staleSinceMs = useClusterStore((state) => (state.isStale ? state.seenAtMs : undefined));
  return (
    <main className={sheet["sheet"]} lang="en">
      <title>{`${title} · Holdfast admin`}</title>
      <div className={styles["scroller"]} tabIndex={0} role="region" aria-label={`${title} page`}>
        <div className={styles["page"]} data-stale={staleSinceMs !== undefined}>
          <div className={styles["phoneOnly"]}>
            <LiveNote />
          </div>
          {lead !== null && (
            <div className={styles["head"]}>
              <div>{lead ?? <SheetTitle>{title}</SheetTitle>}</div>
              <Actions>{actions}</Actions>
            </div>
          )}
          {lead !== null && staleSinceMs !== undefined && (
            <p className={styles["stale"]} role="status">
              The cluster is not responding. This page shows its last known state, at {formatClock(staleSinceMs)}.
            </p>
          )}
          {children}
        </div>
      </div>
    </main>
  );
}

/** Wraps buttons that change the cluster, and hides them while the cluster is not responding. */
export function Actions({ children }: { readonly children: ReactNode }): ReactNode {
  return useClusterStore((state) => state.isStale) ? null : children;
}

/**
 * Wraps a form that changes the cluster, and hides it while the cluster is not responding. The form stays mounted, so
 * that it keeps its input.
 */
export function ActionForm({ children }: { readonly children: ReactNode }): ReactNode {
  return (
    <div className={styles["actionForm"]} hidden={useClusterStore((state) => state.isStale)}>
      {children}
    </div>
  );
}

interface SectionProps {
  readonly title: string;
  /** Small text beside the heading. */
  readonly note?: ReactNode;
  /** Links or buttons at the right end. */
  readonly end?: ReactNode;
  readonly children: ReactNode;
}

/** A part of an Admin page, named by its heading. */
export function Section({ title, note, end, children }: SectionProps): ReactNode {
  const id = useId();
  return (
    <section className={styles["section"]} aria-labelledby={id}>
      <div className={styles["heading"]}>
        <h2 id={id}>{title}</h2>
        {note !== undefined && <p>{note}</p>}
        {end !== undefined && <div>{end}</div>}
      </div>
      {children}
    </section>
  );
}
