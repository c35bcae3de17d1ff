import { formatBytes, must } from "@holdfast/base";
import type { Job, Target } from "@holdfast/proto/offsite/v1/offsite";
import { Link } from "@tanstack/react-router";
import { Plus } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formatItems } from "../../../lib/format.ts";
import { Button } from "../../../ui/button.tsx";
import { HelpLink } from "../../../ui/help-link.tsx";
import { Problem } from "../actions/problem.tsx";
import { PageProblems } from "../overview/needs-attention.tsx";
import { Actions, AdminSheet } from "../parts/admin-sheet.tsx";
import pages from "../parts/pages.module.css";
import { jobsOfTarget } from "./job-words.ts";
import { OpenJobs } from "./jobs.tsx";
import styles from "./offsite.module.css";
import { AddTargetDialog } from "./target-dialog.tsx";
import { BackUpButton, TargetVerdict } from "./target-summary.tsx";
import { placeText } from "./target-words.ts";
import { offsiteProblemOf, useOffsite } from "./use-offsite.ts";

// The router loads these pages from this file, because each lazy import adds to the first download.
export { TargetPage } from "./target-page.tsx";
export { EncryptionPage } from "../encryption/encryption-page.tsx";
export { WebhooksPage } from "../webhooks/webhooks-page.tsx";

/** `/admin/offsite`: lists the off-site targets with their state, and adds targets. */
export function OffsitePage(): ReactNode {
  const { data, error } = useOffsite();
  const [isAdding, setAdding] = useState(false);
  const defaults = data?.defaults;
  return (
    <AdminSheet
      title="Off-site backup"
      actions={
        <Button look="primary" data-main-action disabled={defaults === undefined} onClick={() => setAdding(true)}>
          <Plus size={16} aria-hidden />
          Add a target
        </Button>
      }
    >
      <p className={pages["introduction"]}>
        Holdfast copies all accounts and team folders to a directory or an S3 bucket, which is called a target. Backups
        are encrypted, and only changes are uploaded.{" "}
        <HelpLink page="administration/back-up-and-restore">Learn more</HelpLink>
      </p>
      <Problem text={offsiteProblemOf(error)} />
      {data?.targets.length === 0 && (
        <p className={`${styles["target"]} ${pages["muted"]}`}>
          Your files have no off-site backup yet. Replicas do not protect them against a fire, a theft or a mistake that
          affects every machine.
        </p>
      )}
      {data?.targets.map((target) => (
        <TargetCard key={target.settings?.name} target={target} allJobs={data.jobs} />
      ))}
      <PageProblems matches={({ kind }) => kind.startsWith("backup_key")} />
      {isAdding && defaults !== undefined && <AddTargetDialog defaults={defaults} onClose={() => setAdding(false)} />}
    </AdminSheet>
  );
}

function TargetCard({ target, allJobs }: { readonly target: Target; readonly allJobs: readonly Job[] }): ReactNode {
  const settings = must(target.settings, "a target has settings");
  const { name } = settings;
  const jobs = jobsOfTarget(allJobs, name);
  const { snapshotCount, storedBytes } = target.status?.contents ?? {};
  const facts = [
    placeText(settings),
    snapshotCount !== undefined && formatItems(snapshotCount, "snapshot"),
    storedBytes !== undefined && formatBytes(Number(storedBytes)),
  ];
  return (
    <section className={styles["target"]} aria-label={name}>
      <div className={styles["head"]}>
        <div>
          <h2>
            <Link to="/admin/offsite/$name" params={{ name }}>
              {name}
            </Link>
          </h2>
          <p className={pages["small"]}>{facts.filter((fact) => fact !== false).join(" · ")}</p>
        </div>
        <Actions>
          {!target.isReadOnly && !target.isSuspended && <BackUpButton name={name} jobs={jobs} look="plain" />}
        </Actions>
      </div>
      <TargetVerdict target={target} />
      <OpenJobs jobs={jobs} />
      <PageProblems
        matches={({ kind, subject }) => kind.startsWith("offsite_") && subject === name}
        label={`${name} needs attention`}
      />
    </section>
  );
}
