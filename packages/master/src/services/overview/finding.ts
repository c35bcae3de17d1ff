import { dayMs, type Advice } from "@holdfast/base";

/** The severities of problems, the most urgent first. */
export const severities = ["critical", "warning", "notice"] as const;

/** How long a past incident, such as a repair or a rollback, stays in the list of problems. */
export const incidentShownMs = 7 * dayMs;

/** The documentation page about lost machines, masters and data. */
export const recoveryHelpPage = "administration/recover-from-a-failure";

/** A problem before it is converted to a `Problem` message. machines.proto describes the fields. */
export interface Finding extends Advice {
  readonly kind: string;
  readonly severity: (typeof severities)[number];
  /** Absent if the problem concerns the whole cluster. */
  readonly subject?: string;
  readonly sinceMs?: bigint;
}
