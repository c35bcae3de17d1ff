import { useState, type ReactNode } from "react";
import { t } from "../../../lib/i18n.ts";
import { problemOf, useQuery } from "../../../lib/query.ts";
import { Button } from "../../../ui/button.tsx";
import { Modal } from "../../../ui/modal.tsx";
import { closeDialog, type UndoneLine } from "../../../ui/overlay-store.ts";
import { rewinds } from "../history/rewind-client.ts";
import { AccessChanges, ChangeList, CountTiles, InexactNote, LossNote, SideEffectNotes } from "./rewind-effect.tsx";
import { changedCountOf } from "./rewind-words.ts";
import styles from "./rewind.module.css";
import { useStart } from "./use-rewinds.ts";

interface UndoDialogProps {
  readonly line: UndoneLine;
  readonly onStarted: (rewindId: number) => void;
}

/** Shows what undoing a line of activity will change, and starts the undo. */
export function UndoDialog({ line, onStarted }: UndoDialogProps): ReactNode {
  const { undoTerms: terms, undoRewindId: rewindId } = line;
  const preview = useQuery({
    queryKey: ["undo preview", line.text, String(line.atMs)],
    queryFn: ({ signal }) =>
      rewinds.previewRewind(terms === undefined ? { undoRewindId: rewindId } : { terms }, {
        signal,
        timeoutMs: 60_000,
      }),
    gcTime: 0,
  });
  const [mayPublish, setMayPublish] = useState(false);
  const start = useStart<UndoneLine>(
    (requestId) =>
      terms === undefined
        ? rewinds.undoRewind({ requestId, rewindId, mayPublish })
        : rewinds.startRewind({ requestId, terms, mayPublish }),
    onStarted,
  );
  const { counts, changes = [], accessChanges = [], isPartial = false } = preview.data ?? {};
  const hasWork = isPartial || changedCountOf(counts) > 0;
  const problem = problemOf(start.error ?? preview.error);
  return (
    <Modal
      isWide
      title={t("Undo this change?")}
      text={`${line.who} ${line.text}`}
      onClose={closeDialog}
      footer={
        <>
          <Button onClick={closeDialog}>{t("Cancel")}</Button>
          <Button look="primary" disabled={!hasWork || start.isPending} onClick={() => start.mutate(line)}>
            {t("Undo")}
          </Button>
        </>
      }
    >
      <div className={styles.stack}>
        <p role="status">
          {hasWork
            ? t("Later changes are kept, and nothing is deleted permanently.")
            : preview.isLoading
              ? t("Checking what will change…")
              : preview.isSuccess &&
                t("There is nothing to undo. These items have already been put back, or have changed again since.")}
        </p>
        {preview.isSuccess && hasWork && <CountTiles counts={counts} isPartial={isPartial} />}
        <LossNote preview={preview.data} />
        <InexactNote count={counts?.inexact ?? 0} />
        <SideEffectNotes preview={preview.data} />
        <AccessChanges changes={accessChanges} mayPublish={mayPublish} onMayPublish={setMayPublish} />
        {changes.length > 0 && <ChangeList changes={changes} label={t("List of changes")} />}
        {problem !== "" && (
          <p className={styles.problem} role="alert">
            {problem}
          </p>
        )}
      </div>
    </Modal>
  );
}
