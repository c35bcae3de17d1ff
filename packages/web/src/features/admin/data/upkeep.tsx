import { minuteMs } from "@holdfast/base";
import type { ReactNode } from "react";
import { formatCount, formatDuration, formatItems, formatRate } from "../../../lib/format.ts";
import { Button } from "../../../ui/button.tsx";
import { useNow } from "../../../ui/hooks/use-now.ts";
import { openAdminDialog, type HousekeepingChange } from "../admin-store.ts";
import { hasLostProtection, isPlainlyReplicated } from "../model/protection.ts";
import { scrubOf, scrubText } from "../model/scrub.ts";
import { Actions } from "../parts/admin-sheet.tsx";
import pages from "../parts/pages.module.css";
import { ProgressBar } from "../parts/progress-bar.tsx";
import { notKnown } from "../parts/properties.tsx";
import { useAdmin } from "../use-admin.ts";
import styles from "./data.module.css";

/** Shows the cluster's background work side by side: repair, scrub and balancing. */
export function Upkeep(): ReactNode {
  return (
    <div className={styles.upkeep}>
      <Repair />
      <Scrub />
      <Balancing />
    </div>
  );
}

function Work({ title, buttons, children }: { title: string; buttons: ReactNode; children: ReactNode }): ReactNode {
  return (
    <section data-testid={title.toLowerCase()}>
      <h2>{title}</h2>
      {children}
      <div className={pages.buttons}>
        <Actions>{buttons}</Actions>
      </div>
    </section>
  );
}

function changeButton(label: string, change: HousekeepingChange): ReactNode {
  return <Button onClick={() => openAdminDialog({ kind: "housekeeping", change })}>{label}</Button>;
}

function Repair(): ReactNode {
  const { cluster, fleet } = useAdmin();
  const { waitingChunks, activeChunks, stoppedReason } = cluster.repair;
  const { total, healthy, under, over, missing, corrupt } = cluster.chunks;
  const isPaused = fleet?.isRepairPaused === true;
  const isPlain = isPlainlyReplicated(cluster);
  const counts = [
    `${formatCount(healthy)} of ${formatItems(total, "chunk has", "chunks have")} ${isPlain ? formatItems(cluster.replication, "replica") : "full protection"}`,
    under > 0 && `${formatCount(under)} with ${isPlain ? "too few" : "reduced protection"}`,
    over > 0 && `${formatCount(over)} with ${isPlain ? "too many" : "surplus replicas"}`,
    missing > 0 && `${formatCount(missing)} ${isPlain ? "with none" : "unreadable"}`,
    corrupt > 0 && `${formatCount(corrupt)} with a damaged replica`,
  ];
  const readableText = hasLostProtection(cluster) ? "Repair has not started yet." : "Nothing to repair.";
  const idleText = missing > 0 ? "Some chunks have no source left to repair them from." : readableText;
  const buttons = fleet !== undefined && (
    <>
      {stoppedReason !== "" && !isPaused && changeButton("Repair anyway…", "acceptLoss")}
      {isPaused ? changeButton("Resume repair…", "resumeRepair") : changeButton("Pause repair…", "pauseRepair")}
    </>
  );
  return (
    <Work title="Repair" buttons={buttons}>
      <p>
        {isPaused && <span className={pages.warn}>Paused. </span>}
        {waitingChunks + activeChunks === 0
          ? idleText
          : `${formatItems(activeChunks, "chunk")} being copied, ${formatCount(waitingChunks)} waiting.`}
      </p>
      <p className={pages.small}>{counts.filter(Boolean).join(", ")}.</p>
    </Work>
  );
}

function Scrub(): ReactNode {
  const { nodes } = useAdmin().cluster;
  const nowMs = useNow();
  const scrub = scrubOf(nodes);
  const reporting = nodes.filter(({ isSilent }) => !isSilent);
  const button = (
    <Button disabled={scrub === undefined} onClick={() => openAdminDialog({ kind: "scrub", nodes: reporting })}>
      Scrub now…
    </Button>
  );
  return (
    <Work title="Scrub" buttons={button}>
      <p>{scrub === undefined ? notKnown : `${scrubText(scrub)}.`}</p>
      <ProgressBar label="Scrub" share={scrub?.requestedShare ?? scrub?.share} />
      {scrub !== undefined && (
        <p className={pages.small}>
          {scrub.oldestVerifiedAtMs === 0
            ? "The first scrub has not finished yet."
            : `Every replica was verified within the last ${formatDuration(Math.max(minuteMs, nowMs - scrub.oldestVerifiedAtMs))}.`}
          {scrub.unknownCount > 0 && ` There is no report from ${formatItems(scrub.unknownCount, "node")}.`}
        </p>
      )}
    </Work>
  );
}

function Balancing(): ReactNode {
  const { cluster, fleet } = useAdmin();
  const balance = fleet?.balance;
  const idle =
    cluster.repair.waitingChunks + cluster.repair.activeChunks > 0 ? "Waiting for repair to finish" : "Nothing to move";
  if (balance === undefined)
    return (
      <Work title="Balancing" buttons={null}>
        <p>{notKnown}</p>
      </Work>
    );
  const { isPaused, activeMoves, plannedMoves, bytesPerSecond, remainingMs, spreadPerMille, stoppedReason } = balance;
  const moving = [
    remainingMs > 0 && `${formatDuration(remainingMs)} left`,
    `${formatItems(activeMoves, "replica")} moving`,
    `${formatCount(plannedMoves)} waiting`,
    bytesPerSecond > 0 && formatRate(bytesPerSecond),
  ];
  return (
    <Work
      title="Balancing"
      buttons={
        isPaused ? changeButton("Resume balancing…", "resumeBalance") : changeButton("Pause balancing…", "pauseBalance")
      }
    >
      <p>
        {isPaused && <span className={pages.warn}>Paused. </span>}
        {activeMoves + plannedMoves === 0 ? idle : moving.filter(Boolean).join(", ")}.
      </p>
      <p className={pages.small}>
        The fullest and the emptiest node differ by {(spreadPerMille / 10).toFixed(1)}&nbsp;% of their capacity.{" "}
        {!isPaused && stoppedReason}
      </p>
    </Work>
  );
}
