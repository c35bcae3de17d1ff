/** The metrics of one role, in the Prometheus text format as `createMetrics` renders it. */
export interface RoleMetrics {
  /** Such as "master-1". */
  readonly name: string;
  readonly text: string;
}

/**
 * Combines the metrics of several roles into one exposition, and adds the label `process` to every sample. The format
 * allows only one HELP and one TYPE line for each metric, and requires its samples to follow them without a gap.
 */
export function mergeMetrics(roles: readonly RoleMetrics[]): string {
  const linesByMetric = new Map<string, string[]>();
  for (const { name, text } of roles) {
    for (const family of text.split(/^(?=# HELP )/m)) {
      const [help = "", type = "", ...samples] = family.trimEnd().split("\n");
      const metric = /^# HELP (\w+)/.exec(help)?.[1];
      if (metric === undefined) continue;
      const labelled = samples.map((sample) =>
        sample.replace(/^(\w+)(\{)?/, (_, series, brace) => `${series}{process="${name}"${brace ? "," : "}"}`),
      );
      linesByMetric.set(metric, [...(linesByMetric.get(metric) ?? [help, type]), ...labelled]);
    }
  }
  return [...linesByMetric.values()].map((lines) => `${lines.join("\n")}\n`).join("");
}
