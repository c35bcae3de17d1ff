import { CloudAlert } from "lucide-react";
import { useEffect, useState, useTransition, type ReactNode } from "react";
import { basePath, isLinkPage } from "../../lib/base-path.ts";
import type { Failure } from "../../lib/failure.ts";
import { after } from "../../lib/time.ts";
import { Button } from "../../ui/button.tsx";
import gridStyles from "./grid/file-grid.module.css";
import { accessLost } from "./load-folder.ts";
import styles from "./state-note.module.css";

/** What loads faster than this appears without a placeholder. */
export const loadingDelayMs = 150;

/** The masters do not distinguish deleted entries from those of other users, so one message covers both. */
const absent: Failure = {
  kind: "notFound",
  title: "It does not exist, or you have no access.",
  advice: isLinkPage
    ? "It may have been moved or deleted."
    : "Check the address, and with which account you are signed in.",
  requestId: "",
};

interface ListFailureProps {
  readonly failure: Failure;
  readonly onRetry: () => Promise<unknown>;
}

/** Explains why a list or a file cannot be shown, with a button to continue. */
export function ListFailure({ failure: given, onRetry }: ListFailureProps): ReactNode {
  const failure = given.kind === "notFound" && given !== accessLost ? absent : given;
  const [isPending, start] = useTransition();
  return (
    <div className={styles["note"]} role="alert">
      <div className={styles["cell"]}>
        <CloudAlert size={40} strokeWidth={1.25} className={styles["icon"]} aria-hidden />
        <p className={styles["title"]}>{failure.title}</p>
        <p className={styles["text"]}>{failure.advice}</p>
        {failure.kind !== "notFound" && (
          <Button onClick={() => start(async () => void (await onRetry()))} disabled={isPending}>
            {isPending ? "Trying…" : "Try again"}
          </Button>
        )}
        {failure.kind === "notFound" && isLinkPage && (
          <Button onClick={() => location.assign(basePath)}>Show what is shared</Button>
        )}
        {failure.requestId !== "" && <p className={styles["request"]}>Request {failure.requestId}</p>}
      </div>
    </div>
  );
}

/** Placeholder rows while a list is loading. */
export function ListSkeleton(): ReactNode {
  const [isShown, setShown] = useState(false);
  useEffect(() => after(loadingDelayMs, () => setShown(true)), []);
  if (!isShown) return null;
  return (
    <div className={gridStyles["skeleton"]} role="status" aria-label="Loading the list">
      {Array.from({ length: 12 }, (_, row) => (
        <div key={row} className={gridStyles["skeletonRow"]}>
          <span className={`${gridStyles["mark"]} ${gridStyles["bone"]}`} />
          <span className={gridStyles["bone"]} style={{ width: `${24 + ((row * 37) % 34)}%` }} />
        </div>
      ))}
    </div>
  );
}
