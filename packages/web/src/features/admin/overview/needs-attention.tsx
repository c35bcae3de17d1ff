import type { Problem } from "@holdfast/proto/machines/v1/machines";
import { Link } from "@tanstack/react-router";
import { ChevronRight, Info } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formatCount } from "../../../lib/format.ts";
import { nowMs } from "../../../lib/time.ts";
import { isAboutEncryption } from "../model/encryption.ts";
import { dataProblemKinds, type Tone } from "../model/headline.ts";
import { momentText } from "../model/state-words.ts";
import { MachineLink, NodeLink } from "../parts/links.tsx";
import parts from "../parts/parts.module.css";
import { ProblemDetails } from "../parts/problem-details.tsx";
import { Shape } from "../parts/state-mark.tsx";
import { useAdmin } from "../use-admin.ts";
import { ConfirmOriginal } from "./confirm-original.tsx";
import styles from "./overview.module.css";

const problemsAtFirst = 4;
const problemsPerClick = 20;

/** Lists the cluster's problems, the most urgent first. */
export function NeedsAttention({ problems }: { readonly problems: readonly Problem[] }): ReactNode {
  const [shownMax, setShownMax] = useState(problemsAtFirst);
  const { isStale } = useAdmin();
  const restCount = problems.length - shownMax;
  return (
    <section className={styles.needs} aria-labelledby="needs">
      <h2 id="needs">
        Needs attention <span>{problems.length > 0 && formatCount(problems.length)}</span>
      </h2>
      {problems.length === 0 && (
        <p className={styles.calm}>
          {isStale ? "Not known while the cluster is not responding." : "No problems found."}
        </p>
      )}
      <ul>
        {problems.slice(0, shownMax).map((problem) => (
          <ProblemItem key={`${problem.kind} ${problem.subject}`} problem={problem}>
            <ProblemLink problem={problem} />
          </ProblemItem>
        ))}
      </ul>
      {problems.length > problemsAtFirst && (
        <button
          type="button"
          className={parts.textButton}
          onClick={() => setShownMax(restCount > 0 ? shownMax + problemsPerClick : problemsAtFirst)}
        >
          {restCount > 0 ? `Show ${Math.min(restCount, problemsPerClick)} more` : "Show fewer"}
        </button>
      )}
    </section>
  );
}

interface PageProblemsProps {
  readonly matches: (problem: Problem) => boolean;
  /** The name of the list for screen readers. */
  readonly label?: string;
}

/** Lists the problems that concern another Admin page, if there are any. */
export function PageProblems({ matches, label = "Needs attention" }: PageProblemsProps): ReactNode {
  const problems = useAdmin().overview.problems.filter(matches);
  if (problems.length === 0) return null;
  return (
    <section className={`${styles.needs} ${styles.onPage}`} aria-label={label}>
      <h2>Needs attention</h2>
      <ul>
        {problems.map((problem) => (
          <ProblemItem key={`${problem.kind} ${problem.subject}`} problem={problem} />
        ))}
      </ul>
    </section>
  );
}

/**
 * Returns the tone in which a problem is shown, or undefined if the problem is only a notice. Outages are shown in red
 * even if they are not critical.
 */
function toneOf({ kind, severity }: Problem): Tone | undefined {
  const isOutage =
    ["node_away", "node_failed", "node_unreachable"].includes(kind) ||
    (kind === "machine_away" && severity !== "notice");
  if (severity === "critical" || isOutage) return "crit";
  return severity === "warning" ? "warn" : undefined;
}

function ProblemItem({ problem, children }: { readonly problem: Problem; readonly children?: ReactNode }): ReactNode {
  const { kind, severity, title, sinceMs } = problem;
  const tone = toneOf(problem);
  return (
    <li data-problem={kind}>
      <details>
        <summary>
          {tone === undefined ? (
            <Info size={14} role="img" aria-label={severity} />
          ) : (
            <Shape tone={tone} size={14} label={severity} />
          )}
          <span title={title}>{title}</span>
          <ChevronRight size={14} aria-hidden />
        </summary>
        <div>
          {sinceMs > 0n && <p>Since {momentText(Number(sinceMs), nowMs())}</p>}
          <ProblemDetails problem={problem}>{children}</ProblemDetails>
        </div>
      </details>
    </li>
  );
}

/**
 * Links to the page on which a problem can be fixed. The page is chosen by the problem's subject, which starts with the
 * name of a machine or node, as in "attic:node-1".
 */
export function ProblemLink({ problem }: { readonly problem: Problem }): ReactNode {
  const { kind, subject } = problem;
  const { cluster, overview } = useAdmin();
  const isOwner = ({ name }: { readonly name: string }) => `${subject}:`.startsWith(`${name}:`);
  if (dataProblemKinds.includes(kind))
    return (
      <Link to="/admin/storage" search={{ tab: "health" }}>
        Show affected files
      </Link>
    );
  if (kind.startsWith("offsite_") || ["one_disk", "backup_key"].includes(kind))
    return <Link to="/admin/backup">Open Backup</Link>;
  if (kind === "disk_filling") return <Link to="/admin/add">Add a machine</Link>;
  if (kind === "copy_unconfirmed") return <ConfirmOriginal cause={problem.cause} />;
  if (kind === "alerts_failing") return <Link to="/admin/settings">Open Settings</Link>;
  if (kind.startsWith("webhook_"))
    return (
      <Link to="/admin/settings" search={{ tab: "webhooks" }}>
        Open Webhooks
      </Link>
    );
  if (["converting", "conversion_failing", "too_few_machines"].includes(kind))
    return <Link to="/admin/storage">Open Storage</Link>;
  if (isAboutEncryption(problem))
    return (
      <Link to="/admin/machines" search={{ tab: "encryption" }}>
        Open Encryption
      </Link>
    );
  if (cluster.masters.some(isOwner))
    return (
      <Link to="/admin/machines" search={{ tab: "masters" }}>
        Open Masters
      </Link>
    );

  const machine = kind === "node_away" || kind === "node_failed" ? undefined : overview.machines.find(isOwner);
  const { name } = machine ?? cluster.nodes.find(isOwner) ?? {};
  const OwnerLink = machine === undefined ? NodeLink : MachineLink;
  return name !== undefined && <OwnerLink name={name}>Open {name}</OwnerLink>;
}
