import { isOpen } from "@holdfast/proto/offsite-jobs";
import { JobKind, type AffectedFile } from "@holdfast/proto/offsite/v1/model";
import type { Job } from "@holdfast/proto/offsite/v1/offsite";
import { useState, type ReactNode } from "react";
import { formatCount } from "../../../lib/format.ts";
import { useQuery } from "../../../lib/query.ts";
import { nowMs } from "../../../lib/time.ts";
import { Button } from "../../../ui/button.tsx";
import { Problem } from "../actions/problem.tsx";
import { momentText } from "../model/state-words.ts";
import { Actions, Section } from "../parts/admin-sheet.tsx";
import pages from "../parts/pages.module.css";
import parts from "../parts/parts.module.css";
import { ProgressBar } from "../parts/progress-bar.tsx";
import { Shape } from "../parts/state-mark.tsx";
import { jobName, outcomeOf, progressOf } from "./job-words.ts";
import styles from "./offsite.module.css";
import { folderRestores, offsite, offsiteProblemOf, useJobRequest } from "./use-offsite.ts";

const endedAtFirst = 3;

/** Shows the progress of each job that is waiting or running, with a button that cancels it. */
export function OpenJobs({ jobs }: { readonly jobs: readonly Job[] }): ReactNode {
  return jobs.filter(isOpen).map((job) => <OpenJob key={job.jobId} job={job} />);
}

function OpenJob({ job }: { readonly job: Job }): ReactNode {
  const { title } = useDescription(job);
  const { text, share } = progressOf(job);
  const { mutate, isPending } = useJobRequest((jobId: string) => offsite.cancelJob({ jobId }));
  return (
    <div className={styles.running}>
      <div className={pages.stack}>
        <p>
          <b>{title}.</b> {text}
        </p>
        <ProgressBar label={title} share={share} />
      </div>
      <Actions>
        <Button aria-label={`Cancel: ${title}`} disabled={isPending} onClick={() => mutate(job.jobId)}>
          Cancel
        </Button>
      </Actions>
    </div>
  );
}

/** Returns a job's title. For a restore, it also loads the report, which is undefined until the job has ended. */
function useDescription(job: Job) {
  const { jobId, kind } = job;
  const { data, error, isLoading } = useQuery({
    queryKey: ["admin", "folder restore", jobId, isOpen(job)],
    queryFn: () => folderRestores.getFolderRestore({ jobId }),
    enabled: kind === JobKind.RESTORE,
  });
  const { owner, path = "" } = data?.request ?? {};
  const source = path === "" || path === "/" ? owner : `${path} (${owner})`;
  return {
    title: source === undefined ? jobName(job) : `${jobName(job)} of ${source}`,
    report: data?.report,
    error,
    isLoading,
  };
}

/** Lists the jobs that have ended, with their results. */
export function EndedJobs({ jobs }: { readonly jobs: readonly Job[] }): ReactNode {
  const [showsAll, setShowsAll] = useState(false);
  const ended = jobs.filter((job) => !isOpen(job));
  if (ended.length === 0) return null;
  return (
    <Section title="Recent jobs">
      <ul className={styles.jobs}>
        {(showsAll ? ended : ended.slice(0, endedAtFirst)).map((job) => (
          <EndedJob key={job.jobId} job={job} />
        ))}
      </ul>
      {ended.length > endedAtFirst && (
        <button type="button" className={parts.textButton} onClick={() => setShowsAll(!showsAll)}>
          {showsAll ? "Show fewer jobs" : `Show all ${ended.length} jobs`}
        </button>
      )}
    </Section>
  );
}

function EndedJob({ job }: { readonly job: Job }): ReactNode {
  const { title, report, error, isLoading } = useDescription(job);
  const { tone, word, sentences } = outcomeOf(job, report);
  const { affectedFiles = [], affectedFileCount = 0n } = job.result ?? {};
  const lines = report?.failures.map(({ path, reason }) => `${path}: ${reason}`) ?? affectedFiles.map(affectedText);
  const moreCount = Number(report?.failureCount ?? affectedFileCount) - lines.length;
  return (
    <li>
      {/* Only its report tells whether a restore was complete. */}
      <Shape tone={tone === "ok" && (isLoading || error !== null) ? "unknown" : tone} />
      <div>
        <h3>
          {title} {word} <span className={pages.muted}>{momentText(Number(job.sinceMs), nowMs())}</span>
        </h3>
        <p className={pages.small}>{sentences.join(" ")}</p>
        <Problem text={offsiteProblemOf(error)} />
        {lines.length > 0 && (
          <details className={styles.more}>
            <summary>Show the affected files</summary>
            {lines.map((line, position) => (
              <p key={position} className={pages.small}>
                {line}
              </p>
            ))}
            {moreCount > 0 && <p className={pages.small}>and {formatCount(moreCount)} more</p>}
          </details>
        )}
      </div>
    </li>
  );
}

function affectedText({ ownerName, path, isCurrent, isInTrash }: AffectedFile): string {
  return `${path} (${ownerName}${isCurrent ? "" : ", an older version"}${isInTrash ? ", in the trash" : ""})`;
}
