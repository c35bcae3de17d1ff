import { formatBytes } from "@holdfast/base";
import type { Version } from "@holdfast/proto/model/v1/model";
import { useRef, useState, type ReactNode } from "react";
import { formatItems } from "../../../lib/format.ts";
import { failureOf, problemOf, useMutation, useQuery, useRefetchOnChange } from "../../../lib/query.ts";
import { drive } from "../../../lib/rpc.ts";
import { Button } from "../../../ui/button.tsx";
import { Modal } from "../../../ui/modal.tsx";
import { closeDialog } from "../../../ui/overlay-store.ts";
import { useDrive } from "../drive-store.ts";
import { VersionRow } from "./version-row.tsx";
import styles from "./versions.module.css";

/** A file that is saved every hour has hundreds of versions. At first only the newest and the pinned ones are shown. */
const shownAtFirstMax = 50;

/** The versions of a file. They are loaded again whenever the file changes, here or elsewhere. */
export function VersionsDialog({ entryId }: { readonly entryId: number }): ReactNode {
  const entry = useDrive((state) => state.entries.get(entryId));
  const [isAllShown, setAllShown] = useState(false);
  const list = useRef<HTMLUListElement>(null);
  const query = useQuery({
    queryKey: ["versions", entryId],
    queryFn: () => drive.listVersions({ entryId: BigInt(entryId) }),
  });
  useRefetchOnChange(query, entry);
  const versions = query.data?.versions;
  const shown = versions?.filter(({ isKept }, position) => isAllShown || isKept || position < shownAtFirstMax) ?? [];
  const hiddenCount = (versions?.length ?? 0) - shown.length;
  const focusList = () => list.current?.focus();
  const showAll = () => {
    focusList();
    setAllShown(true);
  };
  const change = useMutation({
    mutationFn: (request: Promise<unknown>) => request,
    onMutate: focusList,
    onSettled: () => void query.refetch(),
  });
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
            isBusy={change.isPending}
            onChange={change.mutate}
            onFormClosed={focusList}
          />
        ))}
      </ul>
      <p role="alert" className={styles["problem"]}>
        {failureOf(change.error)?.title ?? problemOf(query.error)}
      </p>
      <p className={styles["rule"]}>
        The last 32 saves stay, and for 30 days the last of each hour. After that the last of each day stays, later of
        each week, then of every four weeks. At a full quota older versions give way to uploads. Pinned versions always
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
