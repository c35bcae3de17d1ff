import { Link } from "@tanstack/react-router";
import { lazy, Suspense, type ReactNode } from "react";
import { Button } from "../../../ui/button.tsx";
import { openAdminDialog } from "../admin-store.ts";
import { DrillNotices } from "../notices.tsx";
import { AdminSheet } from "../parts/admin-sheet.tsx";
import parts from "../parts/parts.module.css";
import { RepairBar } from "../parts/repair-bar.tsx";
import { useAdmin } from "../use-admin.ts";
import { Figures } from "./figures.tsx";
import { MachinesSection } from "./machines-section.tsx";
import styles from "./overview.module.css";
import { RestoreBar } from "./restore-bar.tsx";
import { Summary } from "./summary.tsx";

const Charts = lazy(() => import("../charts/charts.tsx").then((module) => ({ default: module.Charts })));

/**
 * `/admin`: shows whether the data is healthy, which failures the cluster would survive, any open problems, and the
 * machines.
 */
export function OverviewPage(): ReactNode {
  const { cluster, fleet } = useAdmin();
  const isPaused = fleet?.isRepairPaused === true;
  const change = isPaused ? "resumeRepair" : "acceptLoss";
  return (
    <AdminSheet title="Overview" lead={null}>
      <Summary />
      <DrillNotices fleet={fleet} />
      <RestoreBar />
      <RepairBar>
        {cluster.repair.stoppedReason === "" ? (
          <Link to="/admin/settings" className={parts["textButton"]}>
            Change repair speed
          </Link>
        ) : (
          <Button onClick={(event) => openAdminDialog({ kind: "housekeeping", change }, event.currentTarget)}>
            {isPaused ? "Resume repair…" : "Repair anyway…"}
          </Button>
        )}
      </RepairBar>
      <Figures />
      <MachinesSection />
      <Suspense fallback={<div className={styles["chartsSpace"]} />}>
        <Charts />
      </Suspense>
    </AdminSheet>
  );
}
