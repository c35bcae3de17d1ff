import { formatBytes, safeInteger } from "@holdfast/base";
import type { OlderVersions } from "@holdfast/proto/master/v1/usage";
import { Link } from "@tanstack/react-router";
import { History, Trash2 } from "lucide-react";
import { useEffect, useRef, useState, type ReactNode } from "react";
import { formatItems } from "../../lib/format.ts";
import { problemOf, useMutation } from "../../lib/query.ts";
import { randomHex } from "../../lib/random.ts";
import { drive } from "../../lib/rpc.ts";
import { Button } from "../../ui/button.tsx";
import { showFailure } from "../../ui/failure-toast.ts";
import { Modal } from "../../ui/modal.tsx";
import { openDialog } from "../../ui/overlay-store.ts";
import { showToast } from "../../ui/toast-store.ts";
import { emptyTrash } from "../files/operations.ts";
import styles from "./storage-page.module.css";
import { reloadUsage, type Usage } from "./usage.ts";

interface ComesBackProps {
  readonly usage: Usage;
  /** The older versions for each minimum age, the highest age first. It is undefined until they are known. */
  readonly olderVersions: readonly OlderVersions[] | undefined;
}

/** Shows how much space the trash and older versions take, with buttons that free it. */
export function ComesBack({ usage, olderVersions }: ComesBackProps): ReactNode {
  // The dialog keeps the figures and times with which it was opened: that is what the user agrees to.
  const [offers, setOffers] = useState<readonly OlderVersions[]>();
  const all = olderVersions?.at(-1);
  const versionsBytes = all === undefined || all.isPartial ? usage.oldVersionsBytes : safeInteger(all.bytes);
  const spareBytes = usage.trashBytes + versionsBytes;
  const trashText = `${formatBytes(usage.trashBytes)}, ${formatItems(usage.trashCount, "file")}`;
  const askToEmpty = () =>
    openDialog({
      kind: "confirm",
      title: "Delete everything in the trash permanently?",
      text: `${trashText}. This cannot be undone.`,
      verb: "Delete permanently",
      onConfirm: () => void emptyTrash().then(reloadUsage, showFailure),
    });
  const isExact = all?.isPartial === false || usage.oldVersionsBytes === 0;
  return (
    <section className={styles["back"]} aria-label="What deleting would give back">
      <h2>
        {spareBytes === 0
          ? "Nothing to clear up"
          : `${isExact ? "" : "Up to "}${formatBytes(spareBytes)} can come back`}
      </h2>
      <p>None of your current files are touched.</p>
      <ul>
        <li>
          <History size={20} strokeWidth={1.5} aria-hidden />
          <span>
            Older versions
            <small>{versionsText(usage.oldVersionsBytes, all)}</small>
          </span>
          {all !== undefined && all.versionCount > 0 && (
            <Button onClick={() => setOffers(olderVersions)}>Thin out</Button>
          )}
        </li>
        <li>
          <Trash2 size={20} strokeWidth={1.5} aria-hidden />
          <span>
            <Link to="/trash">Trash</Link>
            <small>{usage.trashCount === 0 ? "No files" : trashText}</small>
          </span>
          {usage.trashCount > 0 && (
            <Button aria-label="Empty the trash" onClick={askToEmpty}>
              Empty
            </Button>
          )}
        </li>
      </ul>
      {usage.oldVersionsBytes > versionsBytes && (
        <p>
          Pinned versions stay. So do the older versions and deleted objects of a versioned S3 bucket: delete them by
          version id with an S3 client, or delete the bucket’s folder. To see which bucket holds them, list the largest
          folders.
        </p>
      )}
      {offers !== undefined && <ThinOutDialog offers={offers} onClose={() => setOffers(undefined)} />}
    </section>
  );
}

function versionsText(totalBytes: number, unpinned: OlderVersions | undefined): string {
  if (unpinned === undefined) return formatBytes(totalBytes);
  if (unpinned.versionCount === 0 && !unpinned.isPartial)
    return totalBytes === 0 ? "None to delete" : `${formatBytes(totalBytes)}, all pinned or in versioned buckets`;
  return offerText(unpinned);
}

function offerText({ versionCount, bytes, isPartial }: OlderVersions): string {
  if (versionCount === 0 && !isPartial) return "None";
  return `${isPartial ? "At least " : ""}${formatBytes(safeInteger(bytes))}, ${formatItems(versionCount, "version")}`;
}

interface ThinOutDialogProps {
  readonly offers: readonly OlderVersions[];
  readonly onClose: () => void;
}

/**
 * Asks for a minimum age, and deletes those older versions in batches. Closing the dialog stops after the current
 * batch.
 */
function ThinOutDialog({ offers, onClose }: ThinOutDialogProps): ReactNode {
  const [chosen, choose] = useState(offers.find(({ versionCount }) => versionCount > 0));
  const [deletedCount, setDeletedCount] = useState(0);
  const isOpen = useRef(true);
  useEffect(() => {
    isOpen.current = true;
    return () => void (isOpen.current = false);
  }, []);
  const { mutate, isPending, error } = useMutation({
    mutationFn: async ({ replacedBeforeMs }: OlderVersions) => {
      let count = deletedCount;
      while (isOpen.current) {
        const { purgedCount } = await drive.purgeOlderVersions({ requestId: randomHex(), replacedBeforeMs });
        if (purgedCount === 0) break;
        count += purgedCount;
        setDeletedCount(count);
      }
      showToast(`Deleted ${formatItems(count, "older version")}`);
    },
    onSuccess: onClose,
    onSettled: reloadUsage,
  });
  return (
    <Modal
      title="Thin out older versions"
      text="Pinned versions and the current version of each file stay. Older versions of files in the trash go too. This cannot be undone."
      onClose={onClose}
      footer={
        <>
          <Button onClick={onClose}>{isPending ? "Stop" : "Cancel"}</Button>
          <Button look="danger" disabled={isPending} onClick={() => chosen && mutate(chosen)}>
            Delete permanently
          </Button>
        </>
      }
    >
      <fieldset className={styles["ages"]} disabled={isPending}>
        <legend className="visually-hidden">Which versions to delete</legend>
        {offers.map((offer) => (
          <label key={offer.ageDays}>
            <input
              type="radio"
              name="age"
              checked={offer === chosen}
              disabled={offer.versionCount === 0}
              onChange={() => choose(offer)}
            />
            <span>
              {offer.ageDays === 0 ? "All older versions" : `Replaced more than ${offer.ageDays} days ago`}
              <small>{offerText(offer)}</small>
            </span>
          </label>
        ))}
      </fieldset>
      <p role="status" className={styles["quiet"]}>
        {problemOf(error) || (isPending && `Deleted ${formatItems(deletedCount, "version")} so far…`)}
      </p>
    </Modal>
  );
}
