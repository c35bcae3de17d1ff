/** The parts that both the list of targets and the page of a target show. */
import { isOpen } from "@holdfast/proto/offsite-jobs";
import { JobKind } from "@holdfast/proto/offsite/v1/model";
import type { Job, Target } from "@holdfast/proto/offsite/v1/offsite";
import type { ReactNode } from "react";
import { formatDay, formatTimeOfDay } from "../../../lib/format.ts";
import { nowMs } from "../../../lib/time.ts";
import { Button } from "../../../ui/button.tsx";
import pages from "../parts/pages.module.css";
import { Shape } from "../parts/state-mark.tsx";
import { useAdmin } from "../use-admin.ts";
import { oldestCheckText, targetVerdict } from "./target-words.ts";
import { useStartJob } from "./use-offsite.ts";

/** Says whether a target protects the cluster's files, and when the next backup is due. */
export function TargetVerdict({ target }: { readonly target: Target }): ReactNode {
  const { isStale } = useAdmin();
  const { tone, text } = targetVerdict(target, nowMs());
  const nextAtMs = Number(target.nextBackupAtMs);
  return (
    <p className={pages.verdict} data-testid="verdict">
      <Shape tone={isStale ? "unknown" : tone} size={14} />
      {text}
      {nextAtMs > nowMs() && ` Next backup: ${formatDay(nextAtMs)}, ${formatTimeOfDay(nextAtMs)}.`}
      {(target.status?.contents?.snapshotCount ?? 0) > 0 && ` ${oldestCheckText(target.status, nowMs())}`}
    </p>
  );
}

interface BackUpButtonProps {
  readonly name: string;
  /** The target's jobs. */
  readonly jobs: readonly Job[];
  readonly look: "plain" | "primary";
}

/** Starts a backup. The button is disabled while a backup is waiting or running. */
export function BackUpButton({ name, jobs, look }: BackUpButtonProps): ReactNode {
  const { mutate, isPending } = useStartJob(name);
  const isRunning = jobs.some((job) => job.kind === JobKind.BACKUP && isOpen(job));
  return (
    <Button look={look} disabled={isPending || isRunning} onClick={() => mutate(JobKind.BACKUP)}>
      Back up now
    </Button>
  );
}
