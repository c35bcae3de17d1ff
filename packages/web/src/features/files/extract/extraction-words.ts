import { nameEncodings, type NameEncoding } from "@holdfast/base";
import {
  ExtractionState,
  NoticeReason,
  type Extraction,
  type ExtractionNotice,
} from "@holdfast/proto/extraction/v1/model";
import { encodingNames } from "@holdfast/text";
import { formatSize } from "../../../lib/format.ts";
import { t } from "../../../lib/i18n.ts";
import { encodingLabel } from "../model/encoding-label.ts";

const labels: Readonly<Record<NameEncoding, string>> = {
  ...encodingNames,
  cp437: "US (DOS 437)",
  cp720: "Arabic (DOS 720)",
  cp737: "Greek (DOS 737)",
  cp775: "Baltic (DOS 775)",
  cp850: "Western (DOS 850)",
  cp852: "Central European (DOS 852)",
  cp855: "Cyrillic (DOS 855)",
  cp857: "Turkish (DOS 857)",
  cp860: "Portuguese (DOS 860)",
  cp862: "Hebrew (DOS 862)",
  cp865: "Nordic (DOS 865)",
};

/** The display name of each encoding for file names, in the order of a menu. */
export const nameEncodingLabels: ReadonlyMap<string, string> = new Map(
  nameEncodings
    .map((one) => [one, encodingLabel(labels[one])] as const)
    .sort(([, one], [, other]) => one.localeCompare(other)),
);

/** Whether an extraction has not ended yet. */
export function isRunning({ state }: Extraction): boolean {
  return state !== ExtractionState.DONE && state !== ExtractionState.FAILED && state !== ExtractionState.CANCELLED;
}

/** Whether an extraction failed, or finished without some files that the user probably wanted. */
export function needsAttention({ state, progress }: Extraction): boolean {
  return state === ExtractionState.FAILED || (progress?.unreadableCount ?? 0n) > 0n;
}

/** Names the archives and says how far the extraction has got. */
export function titleOf(extraction: Extraction): string {
  const { state, archiveNames } = extraction;
  const subject = { count: archiveNames.length, name: archiveNames[0] ?? "" };
  if (isRunning(extraction))
    return t("{count, plural, one {Extracting “{name}”} other {Extracting # archives}}", subject);
  if (state === ExtractionState.CANCELLED) return t("The extraction was cancelled");
  if (state === ExtractionState.FAILED)
    return t(
      "{count, plural, one {“{name}” could not be extracted} other {# archives could not be extracted}}",
      subject,
    );
  return needsAttention(extraction)
    ? t("{count, plural, one {“{name}” was partly extracted} other {# archives were partly extracted}}", subject)
    : t("{count, plural, one {“{name}” was extracted} other {# archives were extracted}}", subject);
}

/** Describes the current step or the result. */
export function statusOf({ state, progress, failure }: Extraction): string {
  const count = Number(progress?.extractedFileCount ?? 0n);
  if (state === ExtractionState.FAILED) return failure;
  if (state === ExtractionState.WAITING) return t("Waiting to start…");
  if (state === ExtractionState.CHECKING) return t("Checking for damage…");
  if (state === ExtractionState.EXTRACTING)
    return t("{count, number} of {total, plural, one {# file} other {# files}} extracted", {
      count: count + Number(progress?.presentFileCount ?? 0n),
      total: Number(progress?.totalFileCount ?? 0n),
    });
  return t(
    "{count, plural, =0 {No files were extracted.} one {# file ({size}) was extracted.} other {# files ({size}) were extracted.}}",
    { count, size: formatSize(Number(progress?.extractedBytes ?? 0n)) },
  );
}

/** Returns additional sentences about the result of an extraction. */
export function remarksOf({ progress, notices }: Extraction): readonly string[] {
  const [present, dated] = [Number(progress?.presentFileCount ?? 0n), Number(progress?.datedFileCount ?? 0n)];
  const updated = Number(progress?.updatedFileCount ?? 0n);
  return [
    updated > 0 &&
      t("{count, plural, one {# existing file got a new version.} other {# existing files got new versions.}}", {
        count: updated,
      }),
    present > 0 &&
      t("{count, plural, one {# file was already there.} other {# files were already there.}}", { count: present }),
    dated > 0 &&
      t(
        "{count, plural, one {# file got its date from Google Takeout or iCloud.} other {# files got their dates from Google Takeout or iCloud.}}",
        {
          count: dated,
        },
      ),
    progress?.localTimeFileCount !== undefined && t("Times without a time zone were read as your local time."),
    updated === 0 &&
      notices.some(({ reason }) => reason === NoticeReason.NAME_TAKEN) &&
      t("“Extract to…” can save changed files as new versions instead of renaming them."),
  ].filter((remark) => remark !== false);
}

/** Says what happened to an item. */
export function noticeText({ reason, newName: name, encoding = "" }: ExtractionNotice): string {
  const unsupported = t("Skipped, because its format is not supported. Download the archive to open it.");
  const texts: Readonly<Record<NoticeReason, string>> = {
    [NoticeReason.UNSPECIFIED]: unsupported,
    [NoticeReason.UNSUPPORTED]: unsupported,
    [NoticeReason.NAME_TAKEN]: t("Saved as “{name}”, because a different item has this name.", { name }),
    [NoticeReason.NAME_INVALID]: t("Saved as “{name}”, because this name is not allowed.", { name }),
    [NoticeReason.LINK]: t("Skipped, because it is a link."),
    [NoticeReason.SPECIAL_FILE]: t("Skipped, because it is not an ordinary file."),
    [NoticeReason.ENCRYPTED]: t("Skipped, because it is password-protected. Download the archive to open it."),
    [NoticeReason.SPARSE_FILE]: t("Skipped, because it is a sparse file in a format that is not supported."),
    [NoticeReason.MAC_METADATA]: t("Skipped, because it contains only macOS metadata."),
    [NoticeReason.NEWER_FILE_EXISTS]: t("Saved as “{name}”, because the existing file is newer.", { name }),
    [NoticeReason.EARLIER_VERSION]: t("Skipped, because the existing file has this content as an earlier version."),
    [NoticeReason.ENCODING_GUESSED]: t(
      "The encoding of the names in this archive was guessed as {encoding}. If they look wrong, delete the extracted files, and choose another encoding in “Extract to…”.",
      { encoding: nameEncodingLabels.get(encoding) ?? encoding },
    ),
    [NoticeReason.DATE_INVALID]: t("Saved with today’s date, because its date is missing or invalid."),
    [NoticeReason.PHOTO_DATE_UNKNOWN]: t(
      "No photo date was applied, because the export’s dates are missing, unreadable or ambiguous.",
    ),
  };
  // A newer gateway can send a reason that this build does not know.
  return texts[reason] ?? unsupported;
}
