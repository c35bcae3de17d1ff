import { Link } from "@tanstack/react-router";
import { formatBytes, safeInteger } from "@holdfast/base";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import { History, Trash2 } from "lucide-react";
import { useEffect, useRef, useState, type CSSProperties, type ReactNode } from "react";
import { explainFailure, type Failure } from "../../lib/failure.ts";
import { kindOf } from "../../lib/file-kind.ts";
import { formatCount, formatFolderPath, formatItems } from "../../lib/format.ts";
import { drive } from "../../lib/rpc.ts";
import { Sheet, SheetTitle } from "../../ui/sheet.tsx";
import { Switch } from "../../ui/switch.tsx";
import { SmallThumbnail, type Pictured } from "../../ui/thumbnail.tsx";
import { kindColour } from "../../ui/type-tile.tsx";
import styles from "./storage-page.module.css";
import { UnfinishedUploads } from "./unfinished-uploads.tsx";
import { useUsage, type Usage } from "./usage.ts";

/** `/storage`: what uses the space, and the largest files and folders. */
export function StoragePage(): ReactNode {
  const usage = useUsage();
  const page = useRef<HTMLDivElement>(null);
  return (
    <Sheet title="Storage · Drive" lead={<SheetTitle>Storage</SheetTitle>}>
      <div ref={page} className={styles["page"]} tabIndex={0} role="region" aria-label="Storage">
        {usage !== undefined && <Sum usage={usage} />}
        <UnfinishedUploads onCancel={() => page.current?.focus()} />
        <div className={styles["columns"]}>
          <Largest />
          {usage !== undefined && <ComesBack usage={usage} />}
        </div>
      </div>
    </Sheet>
  );
}

/** A bar with all used space; only current files are coloured. */
function Sum({ usage }: { readonly usage: Usage }): ReactNode {
  const parts = [
    { name: "Files", bytes: usage.filesBytes, colour: "var(--accent)" },
    { name: "Old versions", bytes: usage.oldVersionsBytes, colour: "var(--control)" },
    { name: "Trash", bytes: usage.trashBytes, colour: "color-mix(in oklab, var(--control) 55%, var(--surface))" },
  ];
  const widthOf = (bytes: number) => `${usage.totalBytes === 0 ? 0 : (bytes / usage.totalBytes) * 100}%`;
  return (
    <>
      <p className={styles["sum"]}>
        <b>{formatBytes(usage.usedBytes)}</b>
        <span>of {formatBytes(usage.totalBytes)} used</span>
        <span className={styles["free"]}>{formatBytes(usage.freeBytes)} free</span>
      </p>
      <div className={styles["bar"]} aria-hidden>
        {parts
          .filter(({ bytes }) => bytes > 0)
          .map(({ name, bytes, colour }) => (
            <span key={name} style={{ width: widthOf(bytes), background: colour }} />
          ))}
      </div>
      <ul className={styles["legend"]}>
        {parts.map(({ name, bytes, colour }) => (
          <li key={name}>
            <i style={{ background: colour }} />
            {name} <span>{formatBytes(bytes)}</span>
          </li>
        ))}
        {usage.entries !== undefined && (
          <li className={styles["free"]}>
            <span>{`${formatCount(usage.entries.count)} of ${formatCount(usage.entries.max)} files and folders`}</span>
          </li>
        )}
      </ul>
    </>
  );
}

interface LargeEntry extends Pictured {
  readonly parentId: number;
  readonly folderPath: string;
  /** Size including all content. */
  readonly allBytes: number;
  readonly oldVersionBytes: number;
}

type Kind = "files" | "folders";

function Largest(): ReactNode {
  const [kind, setKind] = useState<Kind>("files");
  const { entries, failure } = useLargest(kind);
  const most = entries?.[0]?.allBytes ?? 1;
  return (
    <section aria-label="Largest">
      <header className={styles["head"]}>
        <h2>{kind === "files" ? "Largest files" : "Largest folders"}</h2>
        <Switch
          label="What to list"
          value={kind}
          options={[
            { value: "files", label: "Files" },
            { value: "folders", label: "Folders" },
          ]}
          onChange={setKind}
        />
      </header>
      {failure !== undefined && <p role="alert">{`${failure.title}. ${failure.advice}`}</p>}
      {entries?.length === 0 && <p className={styles["quiet"]}>Nothing large is here yet.</p>}
      <ul className={styles["list"]}>
        {entries?.map((entry) => (
          <li key={entry.id}>
            <Link
              to="/f/$folderId"
              params={{ folderId: String(kind === "files" ? entry.parentId : entry.id) }}
              search={kind === "files" ? { preview: entry.id } : {}}
            >
              <SmallThumbnail entry={entry} className={styles["thumbnail"]} />
              <span className={styles["name"]}>
                {entry.name}
                <small>
                  {entry.oldVersionBytes > 0 && `${formatBytes(entry.oldVersionBytes)} in old versions · `}
                  {entry.folderPath}
                </small>
              </span>
              <span className={styles["size"]}>
                {formatBytes(entry.allBytes)}
                <i
                  style={{ width: `${(entry.allBytes / most) * 100}%`, ...kindColour(kindOf(entry)) } as CSSProperties}
                />
              </span>
            </Link>
          </li>
        ))}
      </ul>
      {kind === "files" && entries !== undefined && (
        <p className={styles["quiet"]}>Files below 64 KiB are not listed.</p>
      )}
    </section>
  );
}

function ComesBack({ usage }: { readonly usage: Usage }): ReactNode {
  const spareBytes = usage.trashBytes + usage.oldVersionsBytes;
  return (
    <section className={styles["back"]} aria-label="What deleting would give back">
      <h2>{spareBytes === 0 ? "Nothing to clear up" : `${formatBytes(spareBytes)} can come back`}</h2>
      <p>{spareBytes === 0 ? "The trash is empty." : "None of your present files are touched."}</p>
      <ul>
        <li>
          <Trash2 size={20} strokeWidth={1.5} aria-hidden />
          <span>
            Trash
            <small>{`${formatBytes(usage.trashBytes)}, ${formatItems(usage.trashCount, "file")}`}</small>
          </span>
          <Link to="/trash">Look through it</Link>
        </li>
        <li>
          <History size={20} strokeWidth={1.5} aria-hidden />
          <span>
            Old versions
            <small>{`${formatBytes(usage.oldVersionsBytes)}, thinned out after 30 days unless kept`}</small>
            {usage.oldVersionsBytes > 0 && <small>To delete some now, choose “Versions…” in a file’s menu.</small>}
          </span>
        </li>
      </ul>
    </section>
  );
}

function useLargest(kind: Kind): {
  readonly entries: readonly LargeEntry[] | undefined;
  readonly failure: Failure | undefined;
} {
  const [known, setKnown] = useState<{
    readonly kind: Kind;
    readonly entries?: readonly LargeEntry[];
    readonly failure?: Failure;
  }>({ kind });
  useEffect(() => {
    let isStopped = false;
    drive.listLargest({ kind: kind === "files" ? EntryKind.FILE : EntryKind.FOLDER, limit: 30 }).then(
      (answer) => {
        const entries = answer.entries.map(({ entry, bytes, oldVersionBytes, folderPath }): LargeEntry => ({
          id: safeInteger(entry?.entryId ?? 0n),
          parentId: safeInteger(entry?.parentId ?? 0n),
          versionId: safeInteger(entry?.versionId ?? 0n),
          name: entry?.name ?? "",
          kind: kind === "files" ? "file" : "folder",
          sizeBytes: safeInteger(entry?.sizeBytes ?? 0n),
          allBytes: safeInteger(bytes),
          folderPath: formatFolderPath(folderPath),
          oldVersionBytes: safeInteger(oldVersionBytes),
        }));
        if (!isStopped) setKnown({ kind, entries });
      },
      (thrown: unknown) => {
        if (!isStopped) setKnown({ kind, failure: explainFailure(thrown) });
      },
    );
    return () => {
      isStopped = true;
    };
  }, [kind]);
  return { entries: known.kind === kind ? known.entries : undefined, failure: known.failure };
}
