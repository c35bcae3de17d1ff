import { ignoringInstancesOf } from "@holdfast/base";
import { CircleAlert } from "lucide-react";
import { useEffect, useState, type ReactNode } from "react";
import { t } from "../../lib/i18n.ts";
import { chooseFiles } from "../../lib/upload-port.ts";
import { Button } from "../../ui/button.tsx";
import { resumeBatch } from "./add-uploads.ts";
import styles from "./interrupted-uploads.module.css";
import { describeStop } from "./model/batch-progress.ts";
import {
  findAbandoned,
  forgetBatch,
  loadHandles,
  onBatchesChanged,
  savedBatches,
  type SavedBatch,
} from "./saved-batches.ts";

interface PermissionHandle {
  queryPermission(options: { readonly mode: "read" }): Promise<PermissionState>;
  requestPermission(options: { readonly mode: "read" }): Promise<PermissionState>;
}

interface Uploader {
  readonly account: string;
  readonly partSizeBytes: number;
}

/** The maximum number of cards on screen. Further cards appear as the user resumes or dismisses uploads. */
const cardsMax = 2;

/**
 * Shows the uploads that were interrupted by a reload, a closed tab or a crash. An upload resumes automatically if the
 * browser can still read its files.
 */
export function InterruptedUploads(uploader: Uploader): ReactNode {
  const batches = useStoppedBatches(uploader);
  return batches
    .slice(0, cardsMax)
    .map((batch) => <StoppedCard key={batch.batchKey} batch={batch} partSizeBytes={uploader.partSizeBytes} />);
}

function useStoppedBatches({ account, partSizeBytes }: Uploader): readonly SavedBatch[] {
  const [batches, setBatches] = useState<readonly SavedBatch[]>([]);
  useEffect(() => {
    const ended = new AbortController();
    let abandoned: readonly SavedBatch[] = [];
    // If a batch has been saved again since the check for abandoned batches, it is still running in another tab.
    const isAbandoned = (batch: SavedBatch) =>
      abandoned.some(({ batchKey, savedAtMs }) => batchKey === batch.batchKey && savedAtMs === batch.savedAtMs);
    const stopped = () => savedBatches(account).filter((batch) => batch.isClosed || isAbandoned(batch));
    const show = () => {
      const found = stopped();
      if (!ended.signal.aborted) setBatches((known) => (known.length + found.length === 0 ? known : found));
    };
    const refreshAbandoned = async () => {
      abandoned = await findAbandoned(account);
    };
    const begin = async () => {
      await refreshAbandoned();
      for (const batch of stopped()) {
        const handles = await loadHandles(batch);
        if (handles === undefined || !(await mayRead(handles.roots, "queryPermission"))) continue;
        // Another tab may have resumed the batch in the meantime.
        const isStillStopped = stopped().some(({ batchKey }) => batchKey === batch.batchKey);
        if (isStillStopped && !ended.signal.aborted) void resumeBatch(batch, handles, partSizeBytes);
      }
      if (ended.signal.aborted) return;
      show();
      ended.signal.addEventListener("abort", onBatchesChanged(show));
      const refreshIfVisible = () => document.hidden || void refreshAbandoned().then(show);
      document.addEventListener("visibilitychange", refreshIfVisible, { signal: ended.signal });
    };
    void begin();
    return () => ended.abort();
  }, [account, partSizeBytes]);
  return batches;
}

interface StoppedCardProps {
  readonly batch: SavedBatch;
  readonly partSizeBytes: number;
}

function StoppedCard({ batch, partSizeBytes }: StoppedCardProps): ReactNode {
  const [canResume, setCanResume] = useState(batch.hasHandles);
  const { parentId, folderName, progress } = batch;
  const isFolder = progress.names[0]?.endsWith("/") === true;
  const resume = async () => {
    const handles = await loadHandles(batch);
    if (handles === undefined || !(await mayRead(handles.roots, "requestPermission"))) return setCanResume(false);
    await resumeBatch(batch, handles, partSizeBytes);
  };
  const count = progress.names.length;
  const advice = canResume
    ? t("Your browser may ask for permission to read the remaining files.")
    : t("To resume, drop the same {count, plural, one {item} other {items}} on {folder} again, or use this button.", {
        count,
        folder: folderName,
      });
  return (
    <section className={styles["card"]} aria-label={t("Interrupted upload")}>
      <CircleAlert size={20} aria-hidden />
      <div role="alert">
        <p className={styles["title"]}>{describeStop(progress)}</p>
        <p className={styles["text"]}>
          {advice} {t("Everything that was already uploaded is kept.")}
        </p>
      </div>
      <div className={styles["buttons"]}>
        <Button look="quiet" onClick={() => forgetBatch(batch)}>
          {t("Dismiss")}
        </Button>
        {canResume ? (
          <Button look="primary" onClick={() => void resume()}>
            {t("Resume")}
          </Button>
        ) : (
          <Button look="primary" onClick={() => chooseFiles({ parentId, folderName }, isFolder ? "folder" : "files")}>
            {isFolder
              ? t("Choose the folder")
              : t("{count, plural, one {Choose the file} other {Choose the files}}", { count })}
          </Button>
        )}
      </div>
    </section>
  );
}

/** Whether the browser grants read access to all handles. Only "requestPermission" may prompt the user. */
async function mayRead(roots: readonly FileSystemHandle[], how: keyof PermissionHandle): Promise<boolean> {
  for (const root of roots as readonly (FileSystemHandle & PermissionHandle)[])
    if ((await root[how]({ mode: "read" }).catch(ignoringInstancesOf(DOMException))) !== "granted") return false;
  return true;
}
