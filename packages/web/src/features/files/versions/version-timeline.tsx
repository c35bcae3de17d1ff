import { formatBytes, roles, safeInteger, sumOf, unreadableReason } from "@holdfast/base";
import type { Version } from "@holdfast/proto/model/v1/model";
import { ChevronDown, Download, Ellipsis, Eye, Lock, PencilLine, Pin, PinOff, RotateCcw, Trash2 } from "lucide-react";
import { useEffect, useRef, useState, type ReactNode } from "react";
import { versionUrl } from "../../../lib/addresses.ts";
import { formatExactDate, formatItems } from "../../../lib/format.ts";
import { problemOf } from "../../../lib/query.ts";
import { drive } from "../../../lib/rpc.ts";
import { Button, IconButton } from "../../../ui/button.tsx";
import { showFailure } from "../../../ui/failure-toast.ts";
import { openDialog, openMenu, type MenuItem } from "../../../ui/overlay-store.ts";
import { SmallThumbnail } from "../../../ui/thumbnail.tsx";
import { UnreadableBadge } from "../../../ui/unreadable-badge.tsx";
import { useNow } from "../../../ui/use-now.ts";
import panelStyles from "../details/details-panel.module.css";
import { save } from "../download.ts";
import type { DriveEntry } from "../model/entry.ts";
import { may } from "../permissions.ts";
import { useSelection } from "../selection-store.ts";
import {
  asOfVersion,
  authorAndSize,
  isRestorable,
  restoreVersion,
  useVersions,
  versionRequest,
  versionTitle,
} from "./file-versions.ts";
import styles from "./versions.module.css";

/** The number of versions shown at a time, besides the pinned ones. A file that is saved hourly has hundreds. */
const pageVersions = 20;

/** The versions of a file in its details, newest first. A click shows one; its menu has the rest. */
export function VersionTimeline({ entry }: { readonly entry: DriveEntry }): ReactNode {
  const { versions, error } = useVersions(entry);
  const [shownCount, setShownCount] = useState(pageVersions);
  const section = useRef<HTMLElement>(null);
  const isWanted = useSelection((state) => state.areVersionsWanted) && versions !== undefined;
  useEffect(() => {
    if (!isWanted) return;
    useSelection.setState({ areVersionsWanted: false });
    section.current?.scrollIntoView({ block: "start" });
    section.current?.focus();
  }, [isWanted]);
  const all = versions ?? [];
  const shown = all.filter(({ isKept }, position) => isKept || position < shownCount);
  const hiddenCount = all.length - shown.length;
  const showMore = () => {
    if (hiddenCount <= pageVersions) section.current?.focus({ preventScroll: true });
    setShownCount(shownCount + pageVersions);
  };
  return (
    <section ref={section} className={styles["versions"]} tabIndex={-1} aria-label="Versions">
      <h3>Versions</h3>
      {error !== null && <p role="alert">{problemOf(error)}</p>}
      <ol>
        {shown.map((version) => (
          <VersionItem key={version.versionId} entry={entry} version={version} all={all} />
        ))}
      </ol>
      {hiddenCount > 0 && (
        <Button className={styles["more"] ?? ""} onClick={showMore}>
          Show more ({hiddenCount} left)
        </Button>
      )}
      {entry.role === roles.viewer && <p>Only editors can see earlier versions.</p>}
      {versions !== undefined && entry.role !== roles.viewer && <Cost versions={versions} />}
    </section>
  );
}

interface VersionItemProps {
  readonly entry: DriveEntry;
  readonly version: Version;
  readonly all: readonly Version[];
}

function VersionItem({ entry, version, all }: VersionItemProps): ReactNode {
  const nowMs = useNow();
  const title = versionTitle(version, all, nowMs);
  const { isCurrent, isKept, name, originVersionId } = version;
  const origin = all.find(({ versionId }) => versionId === originVersionId);
  const originText =
    origin === undefined
      ? "a deleted version"
      : origin.name === ""
        ? versionTitle(origin, all, nowMs)
        : `“${origin.name}”`;
  return (
    <li className={isCurrent ? styles["current"] : undefined}>
      <button type="button" className={styles["version"]} onClick={() => show(entry, version)}>
        <SmallThumbnail entry={asOfVersion(entry, version)} className={styles["thumbnail"]} />
        <span>
          <b title={formatExactDate(safeInteger(version.arrivedAtMs))}>{title}</b>
          <small>
            {isCurrent && "Current · "}
            {authorAndSize(version)}
          </small>
          {originVersionId !== undefined && <small>Restored from {originText}</small>}
          {isKept && (
            <small className={styles["pinned"]}>
              <Pin size={12} aria-hidden />
              {name === "" ? "Pinned" : `“${name}”`}
            </small>
          )}
          {lockText(version) !== "" && (
            <small className={styles["pinned"]}>
              <Lock size={12} aria-hidden />
              {lockText(version)}
            </small>
          )}
          <UnreadableBadge reason={unreadableReason(version.unreadable)} />
        </span>
      </button>
      <IconButton
        label={`Actions for the version of ${title}`}
        aria-haspopup="menu"
        onClick={({ currentTarget: anchor }) =>
          openMenu({ label: "Version", anchor, align: "end", items: menuOf(entry, version, title) })
        }
      >
        <Ellipsis size={18} />
      </IconButton>
    </li>
  );
}

/** Describes a version's Object Lock. The text is empty if it has none. */
function lockText({ hasLegalHold, retainUntilMs }: Version): string {
  if (hasLegalHold === true) return "Legal hold";
  return retainUntilMs === undefined ? "" : `Locked until ${formatExactDate(safeInteger(retainUntilMs))}`;
}

function show(entry: DriveEntry, { versionId }: Version): void {
  openDialog({ kind: "version", entryId: entry.id, versionId });
}

function menuOf(entry: DriveEntry, version: Version, title: string): MenuItem[] {
  const { versionId, isCurrent, isKept, name } = version;
  const request = () => versionRequest(entry.id, version);
  const askToDelete = () =>
    openDialog({
      kind: "confirm",
      title: "Delete this version permanently?",
      text: `${title} · ${authorAndSize(version)}${isKept ? " · pinned" : ""}. This cannot be undone.`,
      verb: "Delete permanently",
      onConfirm: () => void drive.purgeVersion(request()).catch(showFailure),
    });
  const items: (MenuItem | false)[] = [
    { label: "Show", icon: Eye, onSelect: () => show(entry, version) },
    isRestorable(entry, version) && {
      label: "Restore",
      icon: RotateCcw,
      onSelect: () => void restoreVersion(entry, version),
    },
    unreadableReason(version.unreadable) !== "lost" && {
      label: "Download",
      icon: Download,
      onSelect: () => save(versionUrl(asOfVersion(entry, version))),
    },
    may("edit", entry.id) && {
      label: "Name and pin…",
      icon: PencilLine,
      startsGroup: true,
      onSelect: () => openDialog({ kind: "versionName", entryId: entry.id, versionId, name }),
    },
    may("edit", entry.id) && {
      label: isKept ? "Unpin" : "Pin",
      icon: isKept ? PinOff : Pin,
      onSelect: () => void drive.keepVersion({ ...request(), isKept: !isKept }).catch(showFailure),
    },
    !isCurrent &&
      lockText(version) === "" &&
      may("purge", entry.id) && {
        label: "Delete…",
        icon: Trash2,
        startsGroup: true,
        isDangerous: true,
        onSelect: askToDelete,
      },
  ];
  return items.filter((item) => item !== false);
}

/** Shows how much quota the older versions use, and when they are deleted automatically. */
function Cost({ versions }: { readonly versions: readonly Version[] }): ReactNode {
  const older = versions.filter(({ isCurrent }) => !isCurrent);
  if (older.length === 0) return <p>No older versions. They appear here when this file is replaced.</p>;
  const bytes = sumOf(older, ({ sizeBytes, isShared }) => (isShared ? 0 : Number(sizeBytes)));
  return (
    <details>
      <summary className={panelStyles["summary"]}>
        {formatItems(older.length, "older version")}, using {formatBytes(bytes)}
        <ChevronDown size={14} aria-hidden />
      </summary>
      {older.some(({ isVersioned }) => isVersioned === true) && (
        <p>
          Versions that an S3 bucket with versioning keeps are never deleted automatically. Nobody can delete one while
          it is locked.
        </p>
      )}
      {older.some(({ isVersioned }) => isVersioned !== true) && (
        <p>
          The last 32 saves stay, and for 30 days the last of each hour. After that the last of each day stays, later of
          each week, then of every four weeks. At a full quota older versions give way to uploads. Pinned versions
          always stay.
        </p>
      )}
    </details>
  );
}
