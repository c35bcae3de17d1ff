import { listWords } from "@holdfast/base";
import { nextStepActions } from "@holdfast/proto/fleet-words";
import type { Tolerance } from "@holdfast/proto/machines/v1/machines";
import { useNavigate } from "@tanstack/react-router";
import type { MouseEvent, ReactNode } from "react";
import { formatClock } from "../../../lib/format.ts";
import { openAdminDialog } from "../admin-store.ts";
import { useClusterStore } from "../frame/cluster-store.ts";
import { headlineOf, type Headline, type Tone } from "../model/headline.ts";
import type { Snapshot } from "../model/snapshot.ts";
import { Section } from "../parts/admin-sheet.tsx";
import parts from "../parts/parts.module.css";
import { AdviceText } from "../parts/problem-details.tsx";
import { Shape } from "../parts/state-mark.tsx";
import { useAdmin } from "../use-admin.ts";
import { useFilesAtRisk } from "../use-fleet.ts";
import { ProblemLink } from "./needs-attention.tsx";
import styles from "./overview.module.css";

const toneWords: Readonly<Record<Tone, string>> = {
  ok: "Healthy",
  warn: "Warning",
  crit: "Critical",
  unknown: "Unknown",
};

/** Shows one sentence about the cluster. A failure gets one action. */
export function Summary(): ReactNode {
  const view = useAdmin();
  const seenAtMs = useClusterStore((state) => state.seenAtMs);
  const atRisk = useFilesAtRisk(view.cluster.chunks.under > 0);
  const { tone, text, advice, problem } = view.isStale
    ? describeSilence(view, seenAtMs)
    : headlineOf(view, atRisk.isSuccess ? atRisk.data : undefined);
  const { stoppedReason, waitingChunks } = view.cluster.repair;
  // A repair that has stopped has its own button, which is more urgent.
  const hasAction = problem !== undefined && (stoppedReason === "" || waitingChunks === 0);
  // `data-main-action` removes the highlight from the sidebar's "Add a machine" button.
  return (
    <section className={styles.state} aria-label="State of the data" data-main-action={tone !== "ok" || undefined}>
      <Shape tone={tone} size={20} label={toneWords[tone]} />
      <h1 aria-live="polite">{text}</h1>
      <p>{tone === "ok" ? view.overview.tolerance?.sentence : <AdviceText text={advice} />}</p>
      {hasAction && <ProblemLink problem={problem} />}
    </section>
  );
}

/** The page cannot tell whether its own connection has failed or the masters have no leader, so the advice covers both. */
function describeSilence({ overview }: Snapshot, seenAtMs: number): Headline {
  const names = overview.machines.filter(({ masterIds }) => masterIds.length > 0).map(({ name }) => name);
  const where = names.length === 0 ? "the masters" : listWords(names);
  return {
    tone: "crit",
    text: "The cluster is not responding.",
    advice: `Check that Holdfast is running on ${where}, and that the network works. This page shows the last known state, at ${formatClock(seenAtMs)}.`,
  };
}

/** Says which failures the cluster would survive, and how to improve that. */
export function FaultTolerance(): ReactNode {
  const { cluster, overview, isStale } = useAdmin();
  const { tolerance } = overview;
  if (tolerance === undefined || isStale) return null;
  const { sentence, detail, nextStep, action } = tolerance;
  // The headline already says what to do about a machine or node that is offline.
  const isInHeadline = action === "showMachine" || action === "showNode";
  return (
    <Section title="Fault tolerance">
      <p className={styles.tolerance} data-testid="tolerance">
        {[sentence, detail, ...cluster.cautions, isInHeadline ? "" : nextStep].join(" ")}{" "}
        <NextStepButton tolerance={tolerance} />
      </p>
    </Section>
  );
}

function NextStepButton({ tolerance }: { readonly tolerance: Tolerance }): ReactNode {
  const { overview } = useAdmin();
  const navigate = useNavigate();
  const { machineId } = tolerance;
  const action = nextStepActions.find((each) => each === tolerance.action);
  const button = (label: string, onClick: (event: MouseEvent<HTMLButtonElement>) => void) => (
    <button type="button" className={parts.textButton} onClick={onClick}>
      {label}
    </button>
  );

  if (action === "addMachine") return button("Add a machine", () => void navigate({ to: "/admin/add" }));

  const machine = overview.machines.find((each) => each.machineId === machineId);
  if (machine === undefined) return null;

  if (action !== "addMaster" && action !== "addGateway") return null;
  return button(action === "addMaster" ? "Add master role…" : "Add gateway role…", (event) =>
    openAdminDialog({ kind: "machine", machine, change: action }, event.currentTarget),
  );
}
