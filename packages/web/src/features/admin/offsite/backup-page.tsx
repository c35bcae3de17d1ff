import { formatBytes, must } from "@holdfast/base";
import type { Job, Target } from "@holdfast/proto/offsite/v1/offsite";
import { Link } from "@tanstack/react-router";
import { Plus } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formatDate, formatItems } from "../../../lib/format.ts";
import { nowMs } from "../../../lib/time.ts";
import { Button } from "../../../ui/button.tsx";
import { HelpLink } from "../../../ui/help-link.tsx";
import { Problem } from "../actions/problem.tsx";
import { archiveText, backupText } from "../model/state-words.ts";
import { PageProblems } from "../overview/needs-attention.tsx";
import { Actions, AdminSheet } from "../parts/admin-sheet.tsx";
import pages from "../parts/pages.module.css";
import { ByMachine } from "../settings/by-machine.tsx";
import { Setting } from "../settings/setting.tsx";
import { useAdmin } from "../use-admin.ts";
import { BackupKey } from "./backup-key.tsx";
import { jobsOfTarget } from "./job-words.ts";
import { OpenJobs } from "./jobs.tsx";
import styles from "./offsite.module.css";
import { AddTargetDialog } from "./target-dialog.tsx";
import { BackUpButton, TargetVerdict } from "./target-summary.tsx";
import { placeText, snapshotVerdict } from "./target-words.ts";
import { offsiteProblemOf, useOffsite } from "./use-offsite.ts";

/** `/admin/backup`: shows the off-site targets, the backup key and the metadata backups. */
export function BackupPage(): ReactNode {
  const { data, error } = useOffsite();
  const [isAdding, setAdding] = useState(false);
  const defaults = data?.defaults;
  return (
    <AdminSheet
      title="Backup"
      actions={
        <Button look="primary" data-main-action disabled={defaults === undefined} onClick={() => setAdding(true)}>
          <Plus size={16} aria-hidden />
          Add a target
        </Button>
      }
    >
      <p className={pages.introduction}>
        Holdfast copies all accounts and team folders to a directory or an S3 bucket, which is called a target. Backups
        are encrypted, and only changes are uploaded.{" "}
        <HelpLink page="administration/back-up-and-restore">Learn more</HelpLink>
      </p>
      <Problem text={offsiteProblemOf(error)} />
      {data?.targets.length === 0 && (
        <p className={`${styles.target} ${pages.muted}`}>
          Your files have no off-site backup yet. Replicas do not protect them against a fire, a theft or a mistake that
          affects every machine.
        </p>
      )}
      {data?.targets.map((target) => (
        <TargetCard key={target.settings?.name} target={target} allJobs={data.jobs} />
      ))}
      <BackupKey />
      <MetadataBackups />
      {isAdding && defaults !== undefined && <AddTargetDialog defaults={defaults} onClose={() => setAdding(false)} />}
    </AdminSheet>
  );
}

function MetadataBackups(): ReactNode {
  const supervised = useAdmin().overview.machines.filter(({ machineId }) => machineId !== 0);
  return (
    <Setting
      title="Metadata backups"
      text={
        <>
          Each machine backs up the accounts and file names, and records every later change in its log archive. To
          change the schedule, start it with <code>--backup-interval-seconds</code>.
        </>
      }
    >
      <ByMachine
        machines={supervised}
        textOf={(condition) => `${backupText(condition, nowMs())} ${archiveText(condition)}`}
      />
    </Setting>
  );
}

function TargetCard({ target, allJobs }: { readonly target: Target; readonly allJobs: readonly Job[] }): ReactNode {
  const settings = must(target.settings, "a target has settings");
  const { name } = settings;
  const jobs = jobsOfTarget(allJobs, name);
  const { snapshotCount, storedBytes, snapshots = [] } = target.status?.contents ?? {};
  const oldest = snapshots.findLast(
    (snapshot) => !snapshot.isForeign && snapshotVerdict(snapshot, target.status).tone === "ok",
  );
  const atLeast = snapshots.length < (snapshotCount ?? 0) ? "at least " : "";
  const facts = [
    placeText(settings),
    snapshotCount !== undefined && formatItems(snapshotCount, "snapshot"),
    storedBytes !== undefined && `${formatBytes(Number(storedBytes))} used on the target`,
    oldest !== undefined && `restores go back ${atLeast}to ${formatDate(Number(oldest.createdAtMs))}`,
  ];
  return (
    <section className={styles.target} aria-label={name}>
      <div className={styles.head}>
        <div>
          <h2>
            <Link to="/admin/backup/$name" params={{ name }}>
              {name}
            </Link>
          </h2>
          <p className={pages.small}>{facts.filter((fact) => fact !== false).join(" · ")}</p>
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
