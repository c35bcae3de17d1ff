import { formatBytes } from "@holdfast/base";
import type { Version } from "@holdfast/proto/model/v1/model";
import { useCallback, useMemo, useRef, useState, type ReactNode } from "react";
import { explainFailure } from "../../../lib/failure.ts";
import { formatItems } from "../../../lib/format.ts";
import { drive } from "../../../lib/rpc.ts";
import { Button } from "../../../ui/button.tsx";
import { Modal } from "../../../ui/modal.tsx";
import { closeDialog } from "../../../ui/overlay-store.ts";
import { useLoaded } from "../../../ui/use-loaded.ts";
import { useDrive } from "../drive-store.ts";
import { VersionRow } from "./version-row.tsx";
import styles from "./versions.module.css";

/** A file that is saved every hour has hundreds of versions. At first only the newest and the pinned ones are shown. */
const shownAtFirstMax = 50;

/** The versions of a file. They are loaded again whenever the file changes, here or elsewhere. */
export function VersionsDialog({ entryId }: { readonly entryId: number }): ReactNode {
  const entry = useDrive((state) => state.entries.get(entryId));
  const [changeCount, setChangeCount] = useState(0);
  const [isBusy, setBusy] = useState(false);
  const [refusal, setRefusal] = useState("");
  const [isAllShown, setAllShown] = useState(false);
  const list = useRef<HTMLUListElement>(null);
  const load = useCallback(async () => (await drive.listVersions({ entryId: BigInt(entryId) })).versions, [entryId]);
  const changes = useMemo(() => [entry, changeCount], [entry, changeCount]);
  const { value: versions, problem } = useLoaded(load, changes);
  const shown = versions?.filter(({ isKept }, position) => isAllShown || isKept || position < shownAtFirstMax) ?? [];
  const hiddenCount = (versions?.length ?? 0) - shown.length;
  const focusList = () => list.current?.focus();
  const showAll = () => {
    focusList();
    setAllShown(true);
  };
  const follow = async (change: Promise<unknown>) => {
    focusList();
    setBusy(true);
    setRefusal(
      await change.then(
        () => "",
        (thrown: unknown) => explainFailure(thrown).title,
      ),
    );
    setBusy(false);
    setChangeCount((count) => count + 1);
  };
  return (
    <Modal
      isWide
      title={`Versions of “${entry?.name ?? ""}”`}
      text={versions === undefined ? "Loading…" : costOf(versions)}
      onClose={closeDialog}
      initialFocus={list}
      footer={
        <>
          {hiddenCount > 0 && <Button onClick={showAll}>Show {hiddenCount} more</Button>}
          <Button onClick={closeDialog}>Close</Button>
        </>
      }
    >
      <ul ref={list} className={styles["list"]} tabIndex={-1} aria-label="Versions">
        {shown.map((version) => (
          <VersionRow
            key={version.versionId}
            entryId={entryId}
            version={version}
            isBusy={isBusy}
            onChange={(change) => void follow(change)}
            onFormClosed={focusList}
          />
        ))}
      </ul>
      <p role="alert" className={styles["problem"]}>
        {refusal || problem}
      </p>
      <p className={styles["rule"]}>
        The last 32 saves stay, and for 30 days the last of each hour. After that the last of each day stays, later of
        each week, then of every four weeks. At a full quota older versions give way to uploads. Those you keep always
        stay.
      </p>
    </Modal>
  );
}

function costOf(versions: readonly Version[]): string {
  const older = versions.filter(({ isCurrent }) => !isCurrent);
  if (older.length === 0) return "No older versions. They appear here when you replace this file.";
  const bytes = older.reduce((sum, { sizeBytes, isShared }) => sum + (isShared ? 0 : Number(sizeBytes)), 0);
  return `${formatItems(older.length, "older version")}, using ${formatBytes(bytes)} of your storage.`;
}
