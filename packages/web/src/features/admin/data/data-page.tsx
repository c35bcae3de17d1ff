import { listFewWords } from "@holdfast/base";
import { Link } from "@tanstack/react-router";
import { useContext, useState, type ReactNode } from "react";
import { formatItems } from "../../../lib/format.ts";
import type { Weakness } from "../model/fleet.ts";
import { lostFilesText } from "../model/prediction.ts";
import { NodeNames } from "../node-names.ts";
import { TestFailureButton } from "../overview/machines-section.tsx";
import { AdminSheet, Section } from "../parts/admin-sheet.tsx";
import pages from "../parts/pages.module.css";
import { Properties } from "../parts/properties.tsx";
import { RepairBar } from "../parts/repair-bar.tsx";
import { useWeakest } from "../use-fleet.ts";
import { ChunkLookup } from "./chunk-lookup.tsx";
import styles from "./data.module.css";
import { FilesAtRisk } from "./files-at-risk.tsx";
import { FsckSection } from "./fsck-section.tsx";
import { Upkeep } from "./upkeep.tsx";

/**
 * `/admin/storage?tab=health`: lists the files with reduced protection, and shows repair, scrubbing, balancing and integrity checks.
 */
export function DataPage(): ReactNode {
  const [chunkId, setChunkId] = useState<bigint>();
  return (
    <AdminSheet title="Storage health">
      <RepairBar>
        <Link to="/admin/settings" search={{ tab: "advanced" }}>
          Change repair speed
        </Link>
      </RepairBar>
      <Upkeep />
      <FilesAtRisk onChunk={setChunkId} />
      <div className={pages.columns}>
        <Section title="Weakest points" end={<TestFailureButton />}>
          <WeakestPoints />
        </Section>
        <div>
          <FsckSection />
          <ChunkLookup chunkId={chunkId} onChange={setChunkId} />
        </div>
      </div>
    </AdminSheet>
  );
}

/** Shows the disk, node, pair of nodes and zone whose loss would do the most damage. */
function WeakestPoints(): ReactNode {
  const nameOf = useContext(NodeNames);
  const lines = useWeakest().map((point) => {
    const who = point.zone === "" ? listFewWords(point.nodeIds.map(nameOf)) : point.zone;
    const value = (
      <span data-weakest={point.title}>
        Without {who}, <span className={point.chunksLost > 0 ? pages.crit : undefined}>{consequenceOf(point)}</span>.
      </span>
    );
    return [`Worst ${point.title.toLowerCase()}`, value] as const;
  });
  return (
    <div className={styles.weakest} hidden={lines.length === 0}>
      <Properties lines={lines} />
    </div>
  );
}

function consequenceOf({ filesLost, chunksLost, chunksAtOne }: Weakness): string {
  if (chunksLost > 0) return `${filesLost > 0 ? lostFilesText(filesLost) : "unfinished uploads"} would be unreadable`;
  return chunksAtOne > 0
    ? `${formatItems(chunksAtOne, "chunk")} would survive no more failures`
    : "all files would stay readable";
}
