import { Link } from "@tanstack/react-router";
import { lazy, Suspense, type ReactNode } from "react";
import { Button } from "../../../ui/button.tsx";
import { openAdminDialog } from "../admin-store.ts";
import { RangeSwitch } from "../charts/range-switch.tsx";
import { DrillNotices } from "../notices.tsx";
import { AdminSheet, Section } from "../parts/admin-sheet.tsx";
import parts from "../parts/parts.module.css";
import { RepairBar } from "../parts/repair-bar.tsx";
import { useAdmin } from "../use-admin.ts";
import { useChecklistPlace } from "./checklist-place.ts";
import { Figures } from "./figures.tsx";
import { MachinesSection } from "./machines-section.tsx";
import { NeedsAttention } from "./needs-attention.tsx";
import styles from "./overview.module.css";
import { RestoreBar } from "./restore-bar.tsx";
import { FaultTolerance, Summary } from "./summary.tsx";

const Checklist = lazy(() => import("./checklist.tsx").then((module) => ({ default: module.Checklist })));
const loadCharts = () => import("../charts/charts.tsx");
const Charts = lazy(() => loadCharts().then((module) => ({ default: module.Charts })));
const HealthChart = lazy(() => loadCharts().then((module) => ({ default: module.HealthChart })));

/** `/admin`: the status, the replication chart, the problems and the machines fit on the first screen. Details follow. */
export function OverviewPage(): ReactNode {
  const { fleet, overview } = useAdmin();
  const checklistPlace = useChecklistPlace();
  return (
    <AdminSheet title="Overview" lead={null}>
      <Summary />
      <Suspense>{checklistPlace === "line" && <Checklist place="line" />}</Suspense>
      <div className={styles.health}>
        {checklistPlace === "chart" ? (
          <Suspense fallback={<div className={styles.checklistSpace} />}>
            <Checklist place="chart" />
          </Suspense>
        ) : (
          <ReplicationHealth />
        )}
        <div>
          <DrillNotices fleet={fleet} />
          <NeedsAttention problems={overview.problems} />
        </div>
      </div>
      <MachinesSection />
      <Figures />
      <FaultTolerance />
      <Suspense fallback={<div className={styles.chartsSpace} />}>
        <Charts />
      </Suspense>
    </AdminSheet>
  );
}

function ReplicationHealth(): ReactNode {
  const { cluster, fleet } = useAdmin();
  const isPaused = fleet?.isRepairPaused === true;
  const change = isPaused ? "resumeRepair" : "acceptLoss";
  return (
    <Section
      title="Replication health"
      end={
        <>
          <Link to="/admin/timeline" className={parts.textButton}>
            Timeline
          </Link>
          <RangeSwitch />
        </>
      }
    >
      <RestoreBar />
      <RepairBar>
        {cluster.repair.stoppedReason !== "" && (
          <Button
            look="primary"
            onClick={(event) => openAdminDialog({ kind: "housekeeping", change }, event.currentTarget)}
          >
            {isPaused ? "Resume repair…" : "Repair anyway…"}
          </Button>
        )}
      </RepairBar>
      <div className={styles.healthChart}>
        <Suspense>
          <HealthChart />
        </Suspense>
      </div>
    </Section>
  );
}
