/** The parts that show what a rewind changes, in its preview and in its result. */
import { RewindAction, type AccessChange, type RewindChange, type RewindCounts } from "@holdfast/proto/rewind/v1/model";
import type { PreviewRewindResponse } from "@holdfast/proto/rewind/v1/rewind";
import { ArchiveRestore, FileClock, FolderInput, Globe, Trash2, TriangleAlert, Users } from "lucide-react";
import type { ReactNode } from "react";
import { formatCount, formatFolderPath } from "../../../lib/format.ts";
import { t } from "../../../lib/i18n.ts";
import { formatShortList } from "../model/item-text.ts";
import { lossText, skipText } from "./rewind-words.ts";
import styles from "./rewind.module.css";

const namedItemsMax = 10;

const kinds = [
  { action: RewindAction.RESTORE, key: "restored", Icon: ArchiveRestore, label: t("Restored from the trash") },
  { action: RewindAction.REVERT, key: "reverted", Icon: FileClock, label: t("Earlier content restored") },
  { action: RewindAction.MOVE, key: "moved", Icon: FolderInput, label: t("Moved or renamed back") },
  { action: RewindAction.TRASH, key: "trashed", Icon: Trash2, label: t("Moved to the trash") },
] as const;

/** Shows how many items change in each way. With `isPartial`, the numbers are lower bounds. */
export function CountTiles({
  counts,
  isPartial = false,
}: {
  readonly counts: RewindCounts | undefined;
  readonly isPartial?: boolean;
}): ReactNode {
  return (
    <ul className={styles.tiles}>
      {kinds.map(({ key, Icon, label }) => (
        <li key={key} data-empty={!counts?.[key]}>
          <b>
            <Icon size={18} strokeWidth={1.75} aria-hidden />
            {counts === undefined ? "–" : formatCount(counts[key]) + (isPartial ? "+" : "")}
          </b>{" "}
          {label}
        </li>
      ))}
    </ul>
  );
}

/** A warning that the user should read before or after a rewind. */
export function Caution({ children }: { readonly children: ReactNode }): ReactNode {
  return (
    <p className={styles.caution}>
      <TriangleAlert size={16} aria-hidden />
      {children}
    </p>
  );
}

/** Warns about files whose version from the selected time has been deleted. */
export function InexactNote({ count }: { readonly count: number }): ReactNode {
  if (count === 0) return null;
  return (
    <Caution>
      {t(
        "{count, plural, one {For # file, the version from that time may have been deleted, so an earlier version is used.} other {For # files, the versions from that time may have been deleted, so earlier versions are used.}}",
        { count },
      )}
    </Caution>
  );
}

/** Warns about the files that a rewind can't bring back, if there are any. */
export function LossNote({ preview }: { readonly preview: PreviewRewindResponse | undefined }): ReactNode {
  const { lostCount = 0, isLostCountPartial = false } = preview ?? {};
  return (
    <>
      {lostCount > 0 && <Caution>{lossText(lostCount)}</Caution>}
      {isLostCountPartial && <Caution>{t("Too many files were deleted permanently to count them all.")}</Caution>}
    </>
  );
}

/** Says that a rewind pauses lifecycle rules or changes the password of a vault, if it does. */
export function SideEffectNotes({ preview }: { readonly preview: PreviewRewindResponse | undefined }): ReactNode {
  return (
    <>
      {preview?.pausesRules && <Caution>{t("The lifecycle rules that deleted these files will be paused.")}</Caution>}
      {preview?.revertsVaultPassword && (
        <Caution>{t("A Cryptomator vault will get its earlier password back.")}</Caution>
      )}
    </>
  );
}

interface AccessChangesProps {
  readonly changes: readonly AccessChange[];
  /** Whether the user has confirmed that items may become public. */
  readonly mayPublish: boolean;
  readonly onMayPublish: (mayPublish: boolean) => void;
}

/** Lists who gains or loses access to which items, and asks for confirmation if items would become public. */
export function AccessChanges({ changes, mayPublish, onMayPublish }: AccessChangesProps): ReactNode {
  const published = changes.find(({ name, isGained }) => name === "" && isGained);
  const title = t("{count, plural, one {# item would become public} other {# items would become public}}", {
    count: published?.entryCount ?? 0,
  });
  return (
    <>
      {published !== undefined && (
        <>
          <Caution>{title}</Caution>
          <ul className={styles.changes} aria-label={title} tabIndex={0}>
            {published.paths.map((path, position) => (
              <li key={position}>
                <Globe size={16} aria-hidden />
                <span>{formatFolderPath(path)}</span>
              </li>
            ))}
          </ul>
          <label className={styles.choice}>
            <input type="checkbox" checked={mayPublish} onChange={({ target }) => onMayPublish(target.checked)} />
            {t("Make these items public")}
            <small>{t("Otherwise they are skipped.")}</small>
          </label>
        </>
      )}
      {changes
        .filter((change) => change !== published)
        .map((change, position) => (
          <p key={position} className={styles.caution}>
            <Users size={16} aria-hidden />
            {accessText(change)}
          </p>
        ))}
    </>
  );
}

function accessText({ name, isGained, entryCount, paths }: AccessChange): string {
  const items = formatShortList(
    paths.slice(0, namedItemsMax).map((path) => path.slice(path.lastIndexOf("/") + 1)),
    entryCount,
  );
  if (name === "") return t("Public access to {items} will end.", { items });
  return isGained
    ? t("{name} will gain access to {items}.", { name, items })
    : t("{name} will lose access to {items}.", { name, items });
}

/** Lists single changes, each with its path and what happens to it. */
export function ChangeList({
  changes,
  label,
}: {
  readonly changes: readonly RewindChange[];
  readonly label: string;
}): ReactNode {
  return (
    // The list can receive the focus, so that the keyboard can scroll it.
    <ul className={styles.changes} aria-label={label} tabIndex={0}>
      {changes.map((change, position) => {
        const Icon = kinds.find(({ action }) => action === change.action)?.Icon ?? TriangleAlert;
        return (
          <li key={position} data-skipped={change.action === RewindAction.SKIP}>
            <Icon size={16} aria-hidden />
            <span>{formatFolderPath(change.path)}</span>
            <small>{changeText(change)}</small>
          </li>
        );
      })}
    </ul>
  );
}

function changeText({ action, path, targetPath, isInexact, skipReason }: RewindChange): string {
  if (action === RewindAction.SKIP) return skipText(skipReason);
  if (targetPath !== "" && targetPath !== path) {
    const target = formatFolderPath(targetPath);
    return action === RewindAction.RESTORE
      ? t("Restored as {target}", { target })
      : t("Moved back to {target}", { target });
  }
  if (isInexact) return t("An earlier version is restored, because the one from that time may have been deleted");
  return kinds.find((kind) => kind.action === action)?.label ?? "";
}
