import { nextStepActions } from "@holdfast/proto/fleet-words";
import type { Tolerance } from "@holdfast/proto/machines/v1/machines";
import { useNavigate } from "@tanstack/react-router";
import type { MouseEvent, ReactNode } from "react";
import { formatClock } from "../../../lib/format.ts";
import { Button } from "../../../ui/button.tsx";
import { openAdminDialog } from "../admin-store.ts";
import { useClusterStore } from "../frame/cluster-store.ts";
import { headlineOf, type Headline, type Tone } from "../model/headline.ts";
import { Shape } from "../parts/state-mark.tsx";
import { useAdmin } from "../use-admin.ts";
import { useFilesAtRisk } from "../use-fleet.ts";
import { NeedsAttention } from "./needs-attention.tsx";
import styles from "./overview.module.css";

const toneWords: Readonly<Record<Tone, string>> = {
  ok: "Healthy",
  warn: "Warning",
  crit: "Critical",
  unknown: "Unknown",
};

/**
 * Shows the top of the overview, which says whether the data is healthy, which failures the cluster would survive, and
 * what needs attention.
 */
export function Summary(): ReactNode {
  const view = useAdmin();
  const seenAtMs = useClusterStore((state) => state.seenAtMs);
  const atRisk = useFilesAtRisk(view.cluster.chunks.under > 0);
  const known = headlineOf(view, atRisk.isSuccess ? atRisk.data : undefined);
  const { tone, text, basis }: Headline = view.isStale
    ? {
        tone: "unknown",
        text: "The cluster is not responding.",
        basis: `Last known state, at ${formatClock(seenAtMs)}: ${known.text}`,
      }
    : known;
  const isInTrouble = tone === "warn" || tone === "crit" || (view.fleet?.drills.length ?? 0) > 0;
  // While the cluster has a problem, `data-main-action` removes the highlight from the sidebar's "Add a machine"
  // button.
  return (
    <div className={styles["summary"]} data-main-action={isInTrouble || undefined}>
      <section className={styles["state"]} aria-label="State of the data">
        <Shape tone={tone} size={22} label={toneWords[tone]} />
        <h1 aria-live="polite">
          {text.split(/(?<=\. )/).map((sentence) => (
            <span key={sentence}>{sentence}</span>
          ))}
        </h1>
        <p>{basis}</p>
        {!view.isStale && <FaultTolerance isInTrouble={isInTrouble} />}
      </section>
      <NeedsAttention problems={view.overview.problems} />
    </div>
  );
}

function FaultTolerance({ isInTrouble }: { readonly isInTrouble: boolean }): ReactNode {
  const { cluster, overview } = useAdmin();
  const { tolerance } = overview;
  if (tolerance === undefined) return null;
  const { sentence, detail, nextStep, isUrgent } = tolerance;
  return (
    <div className={styles["tolerance"]} data-testid="tolerance">
      <h2>{sentence}</h2>
      <p>
        {detail} {nextStep !== "" && <b>Next step:</b>} {[nextStep, ...cluster.cautions].join(" ")}
      </p>
      <NextStepButton tolerance={tolerance} isPrimary={isInTrouble && isUrgent} />
    </div>
  );
}

function NextStepButton({ tolerance, isPrimary }: { tolerance: Tolerance; isPrimary: boolean }): ReactNode {
  const { overview, nodesById } = useAdmin();
  const navigate = useNavigate();
  const { machineId, nodeId } = tolerance;
  const action = nextStepActions.find((each) => each === tolerance.action);
  const button = (label: string, onClick: (event: MouseEvent<HTMLButtonElement>) => void) => (
    <Button look={isPrimary ? "primary" : "plain"} onClick={onClick}>
      {label}
    </Button>
  );
  const openButton = (to: "/admin/nodes/$name" | "/admin/machines/$name", name: string) =>
    button(`Open ${name}`, () => void navigate({ to, params: { name } }));
  if (action === "addMachine") return button("Add a machine", () => void navigate({ to: "/admin/add" }));
  if (action === "showNode") {
    const node = nodesById.get(nodeId);
    return node && openButton("/admin/nodes/$name", node.name);
  }
  const machine = overview.machines.find((each) => each.machineId === machineId);
  if (machine === undefined) return null;
  if (action === "showMachine") return openButton("/admin/machines/$name", machine.name);
  if (action !== "addMaster" && action !== "addGateway") return null;
  return button(action === "addMaster" ? "Add master role…" : "Add gateway role…", (event) =>
    openAdminDialog({ kind: "machine", machine, change: action }, event.currentTarget),
  );
}
