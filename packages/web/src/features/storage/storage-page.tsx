import { formatBytes, safeInteger } from "@holdfast/base";
import type { GetUsageBreakdownResponse } from "@holdfast/proto/drive/v1/drive";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import { Link } from "@tanstack/react-router";
import { useRef, useState, type ReactNode } from "react";
import { formatCount, formatFolderPath } from "../../lib/format.ts";
import { drive } from "../../lib/rpc.ts";
import { Sheet, SheetTitle } from "../../ui/sheet.tsx";
import { Switch } from "../../ui/switch.tsx";
import { FileList, ViewButtons } from "../files/file-list.tsx";
import { useListing, type ListingPage } from "../files/listing.tsx";
import { TeamFoldersSection } from "../sharing/team-folders.tsx";
import { ComesBack } from "./comes-back.tsx";
import { MetadataUse } from "./metadata-use.tsx";
import styles from "./storage-page.module.css";
import { UnfinishedUploads } from "./unfinished-uploads.tsx";
import { partsByType } from "./usage-parts.ts";
import { useUsage, useUsageBreakdown, type Usage } from "./usage.ts";

/** `/storage`: what uses the space, and the largest files and folders. */
export function StoragePage(): ReactNode {
  const usage = useUsage();
  const breakdown = useUsageBreakdown();
  const page = useRef<HTMLDivElement>(null);
  return (
    <Sheet title="Storage · Holdfast" lead={<SheetTitle>Storage</SheetTitle>}>
      <div ref={page} className={styles["page"]} tabIndex={0} role="region" aria-label="Storage">
        {usage !== undefined && <Sum usage={usage} breakdown={breakdown} />}
        <TeamFoldersSection />
        <UnfinishedUploads onCancel={() => page.current?.focus()} />
        {usage !== undefined && usage.metadataBytes > usage.metadataBytesMax / 2 && (
          <MetadataUse usage={usage} onRemove={() => page.current?.focus()} />
        )}
        <div className={styles["columns"]}>
          <Largest />
          {usage !== undefined && <ComesBack usage={usage} olderVersions={breakdown?.olderVersions} />}
        </div>
      </div>
    </Sheet>
  );
}

interface SumProps {
  readonly usage: Usage;
  readonly breakdown: GetUsageBreakdownResponse | undefined;
}

/** A bar with all used space: current files in the colours of their types, the rest in grey. */
function Sum({ usage, breakdown }: SumProps): ReactNode {
  const types = partsByType(usage.filesBytes, breakdown?.extensions);
  const parts = [
    ...types,
    { name: "Older versions", bytes: usage.oldVersionsBytes, colour: "var(--control)" },
    { name: "Trash", bytes: usage.trashBytes, colour: "color-mix(in oklab, var(--control) 55%, var(--surface))" },
  ];
  // On a disk that is nearly empty the colours would be too thin to tell apart.
  const isZoomed = usage.usedBytes > 0 && usage.usedBytes < usage.totalBytes / 10;
  const barBytes = Math.max(1, usage.usedBytes, isZoomed ? 0 : usage.totalBytes);
  const widthOf = (bytes: number) => `${(bytes / barBytes) * 100}%`;
  return (
    <>
      <p className={styles["sum"]}>
        <b>{formatBytes(usage.usedBytes)}</b>
        <span>of {formatBytes(usage.totalBytes)} used</span>
        <span className={styles["free"]}>{formatBytes(usage.freeBytes)} free</span>
      </p>
      {isZoomed && (
        <div className={styles["whole"]} aria-hidden>
          <span style={{ width: `${(usage.usedBytes / usage.totalBytes) * 100}%` }} />
        </div>
      )}
      {isZoomed && <p className={styles["caption"]}>What the {formatBytes(usage.usedBytes)} consist of</p>}
      <div className={styles["bar"]} aria-hidden>
        {parts
          .filter(({ bytes }) => bytes > 0)
          .map(({ name, bytes, colour }) => (
            <span key={name} style={{ width: widthOf(bytes), background: colour }} />
          ))}
      </div>
      <ul className={styles["legend"]}>
        {parts.map(({ name, bytes, colour }, position) => (
          <li key={name}>
            <i style={{ background: colour }} />
            {name}{" "}
            <span>
              {breakdown?.isEstimate === true && position < types.length && "about "}
              {formatBytes(bytes)}
            </span>
          </li>
        ))}
        {usage.entries !== undefined && (
          <li className={styles["free"]}>
            <span>{`${formatCount(usage.entries.count)} of ${formatCount(usage.entries.max)} files and folders`}</span>
          </li>
        )}
        {usage.metadataBytesMax > 0 && (
          <li>
            <span>{`${formatBytes(usage.metadataBytes)} of ${formatBytes(usage.metadataBytesMax)} metadata`}</span>
          </li>
        )}
      </ul>
    </>
  );
}

type Kind = "files" | "folders";

const largestRowsMax = 30;

function Largest(): ReactNode {
  const [kind, setKind] = useState<Kind>("files");
  const largest = useListing({
    viewKey: "storage",
    label: `Largest ${kind}`,
    input: kind,
    load: (_cursor, signal) => loadLargest(kind, signal),
    order: { by: "size", isDescending: true },
    empty: <p className={styles["none"]}>Nothing large is here yet.</p>,
  });
  const note = kind === "files" ? "Files below 66 kB are not listed." : "With everything in them, also older versions.";
  const summary = largest.rows.count === largestRowsMax ? `The ${largestRowsMax} largest. ${note}` : note;
  return (
    <section aria-label="Largest">
      <header className={styles["head"]}>
        <h2>{largest.label}</h2>
        <Switch
          label="What to list"
          value={kind}
          options={[
            { value: "files", label: "Files" },
            { value: "folders", label: "Folders" },
          ]}
          onChange={setKind}
        />
        <ViewButtons viewKey={largest.viewKey} isEmbedded />
      </header>
      <div className={styles["list"]}>
        <FileList key={kind} source={{ ...largest, summary, isEmbedded: true }} />
      </div>
      {largest.rows.count === largestRowsMax && (
        <Link
          className={styles["all"]}
          to="/search"
          search={{ q: "", sort: "size", ...(kind === "files" ? { size: "1mb" } : { type: "folder" }) }}
        >
          {kind === "files" ? "All files of 1 MB or more" : "All folders"}, the largest first
        </Link>
      )}
    </section>
  );
}

async function loadLargest(kind: Kind, signal: AbortSignal): Promise<ListingPage<never>> {
  const request = { kind: kind === "files" ? EntryKind.FILE : EntryKind.FOLDER, limit: largestRowsMax };
  const { entries } = await drive.listLargest(request, { signal });
  const mostBytes = Math.max(1, safeInteger(entries[0]?.bytes ?? 0n));
  const rows = entries.map(({ entry, bytes, oldVersionBytes, folderPath }) => {
    const old = oldVersionBytes === 0n ? "" : ` · ${formatBytes(safeInteger(oldVersionBytes))} in older versions`;
    const sizeBytes = safeInteger(bytes);
    const place = formatFolderPath(folderPath);
    return { entry, note: `${place}${old}`, place, sizeBytes, share: sizeBytes / mostBytes };
  });
  return { rows };
}
