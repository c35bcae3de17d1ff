import { formatBytes } from "@holdfast/base";
import type { TrashOrigin } from "@holdfast/proto/master/v1/master";
import { CloudAlert, RotateCcw, Trash2 } from "lucide-react";
import { useCallback, useEffect, useState, type ReactNode } from "react";
import { explainFailure, type Failure } from "../../lib/failure.ts";
import { formatItems, formatMoment, formatWhen } from "../../lib/format.ts";
import { drive } from "../../lib/rpc.ts";
import { Button, IconButton } from "../../ui/button.tsx";
import { openDialog } from "../../ui/overlay-store.ts";
import { EmptyNote } from "../../ui/empty-note.tsx";
import { Sheet, SheetTitle } from "../../ui/sheet.tsx";
import { showToast } from "../../ui/toast-store.ts";
import { useNow } from "../../ui/use-now.ts";
import { useDrive } from "./drive-store.ts";
import { entryFromWire, type DriveEntry } from "./model/entry.ts";
import { emptyTrash, purgeEntries, restoreEntries } from "./operations.ts";
import styles from "./trash-page.module.css";
import noteStyles from "./state-note.module.css";
import { SmallThumbnail } from "../../ui/thumbnail.tsx";
import { UnreadableBadge } from "../../ui/unreadable-badge.tsx";

const pageRows = 200;

/** `/trash`: deleted entries, newest first. */
export function TrashPage(): ReactNode {
  const trash = useTrash();
  const count = trash.entries?.length ?? 0;
  const askToEmpty = () =>
    openDialog({
      kind: "confirm",
      title: trash.hasMore
        ? "Delete everything in the trash for ever?"
        : `Delete ${formatItems(count, "item")} for ever?`,
      text: "This cannot be undone.",
      verb: "Delete for ever",
      onConfirm: () => void emptyTrash().catch(tellFailure),
    });
  return (
    <Sheet title="Trash · Drive" lead={<SheetTitle>Trash</SheetTitle>}>
      <div className={styles["bar"]}>
        <p>
          {trash.entries === undefined
            ? ""
            : count === 0
              ? ""
              : `${formatItems(count, "item")}${trash.hasMore ? " shown" : ""} · kept until deleted for ever`}
        </p>
        {count > 0 && <Button onClick={askToEmpty}>Empty the trash</Button>}
      </div>
      <div className={styles["list"]}>
        {trash.failure !== undefined && <TrashFailure failure={trash.failure} onRetry={trash.reload} />}
        {trash.entries !== undefined && count === 0 && <EmptyTrash />}
        {count > 0 && (
          <ul aria-label="Deleted items">
            {trash.entries?.map((entry, position) => (
              <TrashRow key={entry.id} entry={entry} origin={trash.origins[position]} />
            ))}
          </ul>
        )}
        {trash.hasMore && (
          <Button className={styles["moreButton"] ?? ""} onClick={trash.loadMore}>
            Show more
          </Button>
        )}
      </div>
    </Sheet>
  );
}

function tellFailure(thrown: unknown): void {
  const { title, advice } = explainFailure(thrown);
  showToast(`Nothing was deleted. ${title}`, { detail: advice, isError: true });
}

interface TrashRowProps {
  readonly entry: DriveEntry;
  readonly origin: TrashOrigin | undefined;
}

function TrashRow({ entry, origin }: TrashRowProps): ReactNode {
  const from = originText(origin);
  const nowMs = useNow();
  const remove = () =>
    openDialog({
      kind: "confirm",
      title: `Delete “${entry.name}” for ever?`,
      text: "This cannot be undone.",
      verb: "Delete for ever",
      onConfirm: () => void purgeEntries([entry]),
    });
  return (
    <li className={styles["row"]}>
      <SmallThumbnail entry={entry} />
      <span className={styles["name"]} title={entry.name}>
        {entry.name}
        <UnreadableBadge reason={entry.unreadable} />
      </span>
      <span className={styles["fact"]} title={origin?.isThere === false ? `${from}. Goes back to My files.` : from}>
        {from}
      </span>
      <span className={styles["fact"]} title={formatMoment(entry.trashedAtMs)}>
        deleted {formatWhen(entry.trashedAtMs, nowMs)}
      </span>
      <span className={`${styles["fact"]} ${styles["size"]}`}>
        {entry.kind === "folder" ? "–" : formatBytes(entry.sizeBytes)}
      </span>
      <Button look="quiet" aria-label={`Restore ${entry.name}`} onClick={() => void restoreEntries([entry])}>
        <RotateCcw size={16} />
        <span className={styles["word"]}>Restore</span>
      </Button>
      <IconButton label={`Delete ${entry.name} for ever`} onClick={remove}>
        <Trash2 size={16} />
      </IconButton>
    </li>
  );
}

function EmptyTrash(): ReactNode {
  return <EmptyNote title="The trash is empty" text="What you delete waits here until you delete it for ever." />;
}

function TrashFailure({ failure, onRetry }: { readonly failure: Failure; readonly onRetry: () => void }): ReactNode {
  return (
    <div className={noteStyles["note"]} role="alert">
      <div className={noteStyles["cell"]}>
        <CloudAlert size={40} strokeWidth={1.25} className={noteStyles["icon"]} aria-hidden />
        <p className={noteStyles["title"]}>{failure.title}</p>
        <p className={noteStyles["text"]}>{failure.advice}</p>
        <Button onClick={onRetry}>Try again</Button>
      </div>
    </div>
  );
}

/** Describes the former folder of an entry. */
function originText(origin: TrashOrigin | undefined): string {
  if (origin === undefined) return "";
  if (!origin.isThere) return origin.path === "" ? "its folder is gone" : `from ${origin.path} (gone)`;
  return `from ${origin.path === "/" ? "My files" : origin.path}`;
}

interface Trash {
  /** Same order as `entries`. */
  readonly origins: readonly TrashOrigin[];
  readonly entries: readonly DriveEntry[] | undefined;
  readonly failure: Failure | undefined;
  readonly hasMore: boolean;
  readonly loadMore: () => void;
  readonly reload: () => void;
}

/** Loads the first pages of the trash, and again after each change of it. */
function useTrash(): Trash {
  const tick = useDrive((state) => state.trashTick);
  const [pages, setPages] = useState(1);
  const [attempt, setAttempt] = useState(0);
  const [known, setKnown] = useState<{
    readonly entries?: readonly DriveEntry[];
    readonly origins?: readonly TrashOrigin[];
    readonly hasMore: boolean;
    readonly failure?: Failure;
  }>({ hasMore: false });
  useEffect(() => {
    const stopped = new AbortController();
    drive.listTrash({ limit: pages * pageRows }, { signal: stopped.signal }).then(
      ({ entries, origins, cursor }) =>
        setKnown({ entries: entries.map(entryFromWire), origins, hasMore: cursor.length > 0 }),
      (thrown: unknown) => {
        if (!stopped.signal.aborted) setKnown((before) => ({ ...before, failure: explainFailure(thrown) }));
      },
    );
    return () => stopped.abort();
  }, [tick, pages, attempt]);
  return {
    entries: known.entries,
    origins: known.origins ?? [],
    failure: known.entries === undefined ? known.failure : undefined,
    hasMore: known.hasMore,
    loadMore: useCallback(() => setPages((count) => count + 1), []),
    reload: useCallback(() => setAttempt((count) => count + 1), []),
  };
}
