import { describeRestoreProgress } from "@holdfast/base";
import type { Finding } from "./finding.ts";
import type { OverviewInput } from "./input.ts";

/** Shows the progress of a restore from an off-site snapshot. It is critical if the restore cannot continue. */
export function* checkRestore({ restore }: OverviewInput): Generator<Finding> {
  if (restore === undefined) return;
  const { machineName, trouble, startedAtMs } = restore;
  const common = {
    kind: "restore_running",
    sinceMs: startedAtMs,
    helpPage: "administration/restore-the-cluster",
  } as const;
  const cause = `${describeRestoreProgress(restore)} A file cannot be read until its contents have been restored.`;
  if (trouble !== "")
    yield {
      ...common,
      severity: "critical",
      subject: machineName,
      title: "The restore from the off-site backup cannot continue",
      cause: `${cause} ${machineName} reports: ${trouble}`,
      action: "Fix the cause. The restore then continues automatically.",
    };
  else
    yield {
      ...common,
      severity: "warning",
      title: "Files are being restored from the off-site backup",
      cause,
      action:
        machineName === ""
          ? "No machine is copying them at the moment. Start the machine on which you began the restore, or restart another machine that has a master with `--restore`."
          : `Keep ${machineName} running and the backup connected until the restore has finished.`,
    };
}
