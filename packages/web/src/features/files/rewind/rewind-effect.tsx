/** The parts that show what a rewind changes, in its preview and in its result. */
import { RewindAction, type AccessChange, type RewindChange, type RewindCounts } from "@holdfast/proto/rewind/v1/model";
import type { PreviewRewindResponse } from "@holdfast/proto/rewind/v1/rewind";
import { ArchiveRestore, FileClock, FolderInput, Trash2, TriangleAlert, Users } from "lucide-react";
import type { ReactNode } from "react";
import { formatCount, formatFolderPath } from "../../../lib/format.ts";
import { t } from "../../../lib/i18n.ts";
import { skipText } from "./rewind-words.ts";
import styles from "./rewind.module.css";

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
    <ul className={styles["tiles"]}>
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
    <p className={styles["caution"]}>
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

/** Says that a rewind pauses lifecycle rules, if it does. */
export function PausedRulesNote({ preview }: { readonly preview: PreviewRewindResponse | undefined }): ReactNode {
  return (
    preview?.pausesRules === true && (
      <Caution>{t("The lifecycle rules that deleted these files will be paused.")}</Caution>
    )
  );
}

/** Lists who gains or loses access, because items move into or out of shared folders. */
export function AccessChanges({ changes }: { readonly changes: readonly AccessChange[] }): ReactNode {
  return changes.map(({ name: given, isGained, entryCount: count }, position) => {
    const name = given || t("A public link");
    return (
      <p key={position} className={styles["caution"]}>
        <Users size={16} aria-hidden />
        {isGained
          ? t("{name} will gain access to {count, plural, one {# item} other {# items}}.", { name, count })
          : t("{name} will lose access to {count, plural, one {# item} other {# items}}.", { name, count })}
      </p>
    );
  });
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
    <ul className={styles["changes"]} aria-label={label} tabIndex={0}>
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
