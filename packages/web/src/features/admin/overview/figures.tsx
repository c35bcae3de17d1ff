import { formatBytes, listWords } from "@holdfast/base";
import type { Capacity } from "@holdfast/proto/machines/v1/machines";
import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { formatCount, formatItems } from "../../../lib/format.ts";
import { nowMs } from "../../../lib/time.ts";
import { upkeepOf } from "../model/upkeep.ts";
import { Section } from "../parts/admin-sheet.tsx";
import { useAdmin } from "../use-admin.ts";
import styles from "./figures.module.css";

/** Optional parts are left out while they are empty. */
const capacityParts = [
  { part: "file", label: "Files", tip: "One replica of each. Files of up to 4 KiB lie in the masters." },
  { part: "replica", label: "Further replicas" },
  { part: "trash", label: "Trash, old versions", isOptional: true, tip: "With all their replicas." },
  { part: "upload", label: "Unfinished uploads", isOptional: true, tip: "With all their replicas." },
  {
    part: "deleted",
    label: "To be freed",
    isOptional: true,
    tip: "Deleted replicas, and deleted small files in packs.",
  },
  {
    part: "other",
    label: "Other data",
    isOptional: true,
    tip: "All on these disks that is not a replica on a running node.",
  },
  { part: "free", label: "Free" },
] as const;

/** The space that is gained when replicas may share a zone is mentioned only if it is larger by this factor. */
const notableRoomFactor = 1.1;
/** Rows for fewer replicas than this are shown even when they are empty. */
const alwaysShownBelow = 3;
const numberWords = ["None", "One", "Two", "Three", "Four", "Five", "Six", "Seven", "Eight", "Nine"];

/** Capacity, replicas and upkeep, side by side. */
export function Figures(): ReactNode {
  const { capacity } = useAdmin().overview;
  return (
    <div className={styles["figures"]}>
      {capacity === undefined ? <Section title="Capacity">Not known.</Section> : <CapacityFigure capacity={capacity} />}
      <Replicas />
      <Upkeep />
    </div>
  );
}

function CapacityFigure({ capacity }: { readonly capacity: Capacity }): ReactNode {
  const silentNames = useAdmin()
    .cluster.nodes.filter(({ isSilent }) => isSilent)
    .map(({ name }) => name);
  const sizeBytes = Number(capacity.sizeBytes);
  const silentBytes = Number(capacity.silentBytes);
  const shown = (sizeBytes === 0 ? [] : capacityParts)
    .map((part) => ({ tip: undefined, isOptional: false, ...part, bytes: Number(capacity[`${part.part}Bytes`]) }))
    .filter(({ isOptional, bytes }) => !isOptional || bytes > 0);
  const disks = capacity.diskCount === 1 ? "1 disk" : `${formatCount(capacity.diskCount)} disks, each counted once`;
  return (
    <Section title="Capacity" note={sizeBytes === 0 ? "no disk reports" : `${formatBytes(sizeBytes)}, ${disks}`}>
      <div className={styles["bar"]} aria-hidden>
        {shown.map(({ part, bytes }) => bytes > 0 && <i key={part} data-part={part} style={{ flexGrow: bytes }} />)}
        {silentNames.length > 0 && <i data-part="unknown" style={{ flexGrow: Math.max(silentBytes, 1) }} />}
      </div>
      <ul className={styles["legend"]}>
        {shown.map(({ part, label, tip, bytes }) => (
          <li key={part} data-tip={tip}>
            <i data-part={part} />
            {label} <span data-capacity={part}>{formatBytes(bytes)}</span>
          </li>
        ))}
        {silentNames.length > 0 && (
          <li>
            <i data-part="unknown" />
            {silentNames.length > 2 ? formatItems(silentNames.length, "node") : listWords(silentNames)}: not known{" "}
            {silentBytes > 0 && <span>{formatBytes(silentBytes)}</span>}
          </li>
        )}
      </ul>
      <Room capacity={capacity} />
    </Section>
  );
}

function Room({ capacity: { roomBytes, zoneRoomBytes, firstFullZone } }: { readonly capacity: Capacity }): ReactNode {
  const isRepairing = useAdmin().cluster.repair.leftBytes > 0;
  if (roomBytes === undefined) return <p className={styles["room"]}>The room for files is not known yet.</p>;
  const isMoreOtherwise = zoneRoomBytes !== undefined && Number(roomBytes) > notableRoomFactor * Number(zoneRoomBytes);
  return (
    <p className={styles["room"]}>
      <b>Room for {formatBytes(Number(zoneRoomBytes ?? roomBytes))} more files</b>
      {isRepairing ? " after repair." : "."}
      {zoneRoomBytes !== undefined &&
        ` ${firstFullZone === "" ? "The unnamed zone" : `Zone ${firstFullZone}`} fills first.`}
      {isMoreOtherwise && ` Then replicas share zones, up to ${formatBytes(Number(roomBytes))}.`}
    </p>
  );
}

function Replicas(): ReactNode {
  const { chunks } = useAdmin().cluster;
  return (
    <Section title="Replicas" note={formatItems(chunks.total, "chunk")}>
      {chunks.byReplicas.length === 0 && "Not known."}
      <dl className={styles["rows"]}>
        <ReplicaRows byReplicas={chunks.byReplicas} hasMore={chunks.over > 0} />
      </dl>
    </Section>
  );
}

interface ReplicaRowsProps {
  /** Element n is the number of chunks with n replicas. The last element is for the wanted number. */
  readonly byReplicas: readonly number[];
  /** Whether some chunks have more replicas than wanted. */
  readonly hasMore: boolean;
}

/** Shows the chunks by their number of replicas. It must be inside a list with the class `rows`. */
export function ReplicaRows({ byReplicas, hasMore }: ReplicaRowsProps): ReactNode {
  const replication = byReplicas.length - 1;
  const rows = byReplicas.map((chunkCount, replicaCount) => ({ chunkCount, replicaCount })).toReversed();
  return rows
    .filter(
      ({ chunkCount, replicaCount }) =>
        chunkCount > 0 || replicaCount < alwaysShownBelow || replicaCount === replication,
    )
    .map(({ chunkCount, replicaCount }) => (
      <div key={replicaCount} data-empty={chunkCount === 0} data-short={replicaCount < replication}>
        <dt>
          <span className={styles["pips"]} aria-hidden>
            {Array.from({ length: replication }, (_, place) => (
              <i key={place} data-held={place < replicaCount} />
            ))}
          </span>
          {numberWords[replicaCount] ?? replicaCount}
          {replicaCount === replication && hasMore && " or more"}
        </dt>
        <dd data-replicas={replicaCount}>{formatCount(chunkCount)}</dd>
      </div>
    ));
}

function Upkeep(): ReactNode {
  const view = useAdmin();
  const { repair, balancing, scrub, backup, masters } = upkeepOf(view, view.fleet, nowMs());
  const rows = [
    ["Repair", repair, "/admin/data"],
    ["Balancing", balancing, "/admin/data"],
    ["Scrub", scrub, "/admin/data"],
    ["Backup", backup, "/admin/machines"],
    ["Masters", masters, "/admin/masters"],
  ] as const;
  return (
    <Section title="Upkeep">
      <dl className={styles["rows"]}>
        {rows.map(([title, text, to]) => (
          <div key={title}>
            <dt className={styles["quiet"]}>{title}</dt>
            <dd data-upkeep={title}>
              <Link to={to}>{text}</Link>
            </dd>
          </div>
        ))}
      </dl>
    </Section>
  );
}
