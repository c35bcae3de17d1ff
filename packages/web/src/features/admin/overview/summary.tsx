import type { Problem } from "@holdfast/proto/machines/v1/machines";
import { Link, useNavigate } from "@tanstack/react-router";
import { Info } from "lucide-react";
import { useState, type MouseEvent, type ReactNode } from "react";
import { formatClock, formatCount } from "../../../lib/format.ts";
import { nowMs } from "../../../lib/time.ts";
import { Button } from "../../../ui/button.tsx";
import { openAdminDialog } from "../admin-store.ts";
import { useClusterStore } from "../frame/cluster-store.ts";
import { headlineOf, type Headline, type Tone } from "../model/headline.ts";
import { momentText } from "../model/state-words.ts";
import { MachineLink, NodeLink } from "../parts/links.tsx";
import parts from "../parts/parts.module.css";
import { Shape } from "../parts/state-mark.tsx";
import { useAdmin } from "../use-admin.ts";
import { useFilesAtRisk } from "../use-fleet.ts";
import styles from "./overview.module.css";

const toneWords: Readonly<Record<Tone, string>> = { ok: "Well", warn: "Warning", crit: "Critical", unknown: "Unknown" };
const problemsAtFirst = 3;
const problemsAtOnce = 20;

/** The top of the overview: the health of the data, the failures that the cluster would survive, and open problems. */
export function Summary(): ReactNode {
  const view = useAdmin();
  const seenAtMs = useClusterStore((state) => state.seenAtMs);
  const atRisk = useFilesAtRisk(view.cluster.chunks.under > 0);
  const known = headlineOf(view, atRisk.isSuccess ? atRisk.data : undefined);
  const { tone, text, basis }: Headline = view.isStale
    ? {
        tone: "unknown",
        text: "The cluster does not answer.",
        basis: `This is how it was at ${formatClock(seenAtMs)}: ${known.text}`,
      }
    : known;
  const isInTrouble = tone === "warn" || tone === "crit" || (view.fleet?.drills.length ?? 0) > 0;
  // During trouble, `data-main-action` removes the highlight from the sidebar's "Add a machine" button.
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
        {!view.isStale && <WhatCanFail isInTrouble={isInTrouble} />}
      </section>
      <NeedsYou problems={view.overview.problems} />
    </div>
  );
}

function WhatCanFail({ isInTrouble }: { readonly isInTrouble: boolean }): ReactNode {
  const { cluster, overview, nodesById } = useAdmin();
  const navigate = useNavigate();
  if (overview.tolerance === undefined) return null;
  const { sentence, detail, nextStep, action, machineId, nodeId, isUrgent } = overview.tolerance;
  const node = nodesById.get(nodeId);
  const machine = overview.machines.find((each) => machineId !== 0 && each.machineId === machineId);
  const button = (label: string, onClick: (event: MouseEvent<HTMLButtonElement>) => void) => (
    <Button look={isInTrouble && isUrgent ? "primary" : "plain"} onClick={onClick}>
      {label}
    </Button>
  );
  return (
    <div className={styles["tolerance"]} data-testid="tolerance">
      <h2>{sentence}</h2>
      <p>
        {detail} {nextStep !== "" && <b>Next step:</b>} {[nextStep, ...cluster.cautions].join(" ")}
      </p>
      {action === "addMachine" && button("Add a machine", () => void navigate({ to: "/admin/add" }))}
      {node !== undefined &&
        action === "showNode" &&
        button(`Open ${node.name}`, () => void navigate({ to: "/admin/nodes/$name", params: { name: node.name } }))}
      {machine !== undefined &&
        action === "showMachine" &&
        button(
          `Open ${machine.name}`,
          () => void navigate({ to: "/admin/machines/$name", params: { name: machine.name } }),
        )}
      {machine !== undefined &&
        (action === "addMaster" || action === "addGateway") &&
        button("See what changes", (event) =>
          openAdminDialog({ kind: "machine", machine, change: action }, event.currentTarget),
        )}
    </div>
  );
}

function NeedsYou({ problems }: { readonly problems: readonly Problem[] }): ReactNode {
  const [shownMax, setShownMax] = useState(problemsAtFirst);
  const restCount = problems.length - shownMax;
  return (
    <section className={styles["needs"]} aria-labelledby="needs">
      <h2 id="needs">
        Needs you <span>{formatCount(problems.length)}</span>
      </h2>
      {problems.length === 0 && <p className={styles["calm"]}>Nothing.</p>}
      <ul>
        {problems.slice(0, shownMax).map((problem) => (
          <ProblemItem key={`${problem.kind} ${problem.subject}`} problem={problem} />
        ))}
      </ul>
      {problems.length > problemsAtFirst && (
        <button
          type="button"
          className={parts["textButton"]}
          onClick={() => setShownMax(restCount > 0 ? shownMax + problemsAtOnce : problemsAtFirst)}
        >
          {restCount > 0 ? `Show ${Math.min(restCount, problemsAtOnce)} more` : "Show fewer"}
        </button>
      )}
    </section>
  );
}

function ProblemItem({ problem }: { readonly problem: Problem }): ReactNode {
  const { kind, severity, title, cause, action, sinceMs } = problem;
  const isDead = kind === "node_away" || (kind === "machine_away" && severity !== "notice");
  const tone = severity === "critical" || isDead ? "crit" : severity === "warning" ? "warn" : undefined;
  return (
    <li data-problem={kind}>
      {tone === undefined ? (
        <Info size={14} role="img" aria-label={severity} />
      ) : (
        <Shape tone={tone} size={14} label={severity} />
      )}
      <div>
        <h3>
          {title}
          {sinceMs > 0n && <span> since {momentText(Number(sinceMs), nowMs())}</span>}
        </h3>
        <p>
          {`${cause} ${action}`
            .split("`")
            .map((part, place) => (place % 2 === 0 ? part : <code key={part}>{part}</code>))}
        </p>
        <ProblemLink problem={problem} />
      </div>
    </li>
  );
}

/**
 * Links to the page on which a problem can be fixed. A subject such as "attic:node-1" begins with the name of its
 * owner.
 */
function ProblemLink({ problem: { kind, subject } }: { readonly problem: Problem }): ReactNode {
  const { cluster, overview } = useAdmin();
  const className = parts["textButton"];
  const isOwner = ({ name }: { readonly name: string }) => `${subject}:`.startsWith(`${name}:`);
  if (kind === "chunks_missing" || kind === "copies_short")
    return (
      <Link to="/admin/data" className={className}>
        See which files
      </Link>
    );
  if (cluster.masters.some(isOwner))
    return (
      <Link to="/admin/masters" className={className}>
        Open the masters
      </Link>
    );
  if (kind === "backup_key") return null;
  const machine = kind === "node_away" ? undefined : overview.machines.find(isOwner);
  const { name } = machine ?? cluster.nodes.find(isOwner) ?? {};
  const OwnerLink = machine === undefined ? NodeLink : MachineLink;
  return (
    name !== undefined && (
      <OwnerLink name={name} className={className}>
        Open {name}
      </OwnerLink>
    )
  );
}
