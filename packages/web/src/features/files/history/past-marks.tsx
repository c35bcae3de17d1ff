import { FileClock, FileX, FolderInput, History, PencilLine, Trash2 } from "lucide-react";
import type { ReactNode } from "react";
import { formatExactDate } from "../../../lib/format.ts";
import { t } from "../../../lib/i18n.ts";
import type { Past } from "../model/entry.ts";
import { missingContentText } from "../model/past-entry.ts";
import styles from "./past-marks.module.css";

const marks = [
  { key: "isContentMissing", Icon: FileX, label: t("Content unavailable"), text: undefined },
  {
    key: "isEarlierVersion",
    Icon: FileClock,
    label: t("Earlier version"),
    text: t("The version from that time may have been deleted, so an earlier version is shown."),
  },
  { key: "isDeleted", Icon: Trash2, label: t("Deleted since"), text: t("This item has been deleted since.") },
  {
    key: "hasMoved",
    Icon: FolderInput,
    label: t("Moved since"),
    text: t("This item has been moved or renamed since."),
  },
  { key: "hasChanged", Icon: PencilLine, label: t("Changed since"), text: t("The content has changed since.") },
] as const;

function marksOf(past: Past) {
  // Deleting an entry also moves it, to the trash.
  return marks.filter(({ key }) => past[key] === true && !(key === "hasMoved" && past.isDeleted === true));
}

/** The badges next to a name in History, which say what has happened to the entry since. */
export function PastMarks({ past }: { readonly past: Past }): ReactNode {
  return marksOf(past).map(({ key, Icon, label, text }) => (
    <span
      key={key}
      className={styles.mark}
      data-mark={key}
      role="img"
      aria-label={label}
      data-tip={text ?? missingContentText(past)}
    >
      <Icon size={13} aria-hidden />
      <span>{label}</span>
    </span>
  ));
}

/** Tells the user in the viewer that a file is shown as it was. */
export function PastLabel({ past }: { readonly past: Past }): ReactNode {
  const time = formatExactDate(past.atMs);
  if (past.keptUrl !== undefined) return <span className={styles.label}>{t("Offline copy")}</span>;
  return (
    <span className={styles.label}>
      <History size={12} aria-hidden />
      {past.isEarlierVersion === true ? t("A version from before {time}", { time }) : t("As of {time}", { time })}
    </span>
  );
}

/** Lists, in the details panel, what has happened to an entry since. */
export function PastNotes({ past }: { readonly past: Past }): ReactNode {
  return (
    <ul className={styles.notes}>
      <li>
        <History size={16} aria-hidden />
        {past.keptUrl === undefined ? t("As of {time}", { time: formatExactDate(past.atMs) }) : t("Offline copy")}
      </li>
      {marksOf(past).map(({ key, Icon, text }) => (
        <li key={key}>
          <Icon size={16} aria-hidden />
          {text ?? missingContentText(past)}
        </li>
      ))}
    </ul>
  );
}
