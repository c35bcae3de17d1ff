/** A row in a table of measurements. */
export interface Figure {
  readonly what: string;
  readonly value: string;
}

export interface FigureReport {
  readonly figures: readonly Figure[];
  /** The cases that a run with a time limit has reached, such as "12 kills". */
  readonly reached?: string;
  /** Broken guarantees. */
  readonly violations: readonly string[];
}

/** The maximum number of violations that are shown in full. Any further violations are only counted. */
const shownMax = 20;

export function figureTable(report: FigureReport): string {
  const { violations } = report;
  const more = violations.length > shownMax ? [`and ${violations.length - shownMax} more`] : [];
  const said = [...violations.slice(0, shownMax), ...more].join("; ");
  const rows = report.figures.map(({ what, value }) => `| ${what} | ${value} |`);
  return ["| what | figure |", "|---|---|", ...rows, `| violations | ${said || "none"} |`].join("\n");
}
