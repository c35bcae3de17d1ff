/** Output for people, or JSON with `--json`. */
export interface Output {
  readonly isJson: boolean;
  /** Prints a line for people; ignored with `--json`. */
  line(text: string): void;
  /** Prints the result for `--json`; otherwise ignored. */
  document(value: unknown): void;
  /** Prints a line of JSON Lines during long operations; ignored without `--json`. */
  record(value: unknown): void;
  /** Always prints to standard error. */
  note(text: string): void;
}

/** Writes to standard output and standard error. */
export function createOutput(isJson: boolean): Output {
  const print = (value: unknown): void => {
    process.stdout.write(
      `${JSON.stringify(value, (_key, field: unknown) => (typeof field === "bigint" ? Number(field) : field))}\n`,
    );
  };
  return {
    isJson,
    line: (text) => void (isJson || process.stdout.write(`${text}\n`)),
    document: (value) => void (isJson && print(value)),
    record: (value) => void (isJson && print(value)),
    note: (text) => void process.stderr.write(`${text}\n`),
  };
}

/** Standard output, for a command that does nothing but print. It ends with 0 when its reader does (`| head`). */
export function stdoutUntilClosed(): NodeJS.WriteStream {
  return process.stdout.off("error", endIfClosed).prependListener("error", endIfClosed);
}

function endIfClosed({ code }: NodeJS.ErrnoException): void {
  if (code === "EPIPE") process.exit(0);
}

/** Formats a duration such as "0:42" or "1:02:03". */
export function formatDuration(seconds: number): string {
  const whole = Math.max(0, Math.round(seconds));
  const minutes = Math.floor(whole / 60);
  const pad = (value: number): string => String(value).padStart(2, "0");
  return minutes < 60
    ? `${minutes}:${pad(whole % 60)}`
    : `${Math.floor(minutes / 60)}:${pad(minutes % 60)}:${pad(whole % 60)}`;
}

/** Formats a time such as "2026-11-22 17:33", in local time. */
export function formatTime(ms: number): string {
  const date = new Date(ms);
  const pad = (value: number): string => String(value).padStart(2, "0");
  return `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())} ${pad(date.getHours())}:${pad(date.getMinutes())}`;
}

/** Formats a table; numbers are right-aligned. */
export function formatTable(header: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  const all = [header, ...rows.map((row) => row.map(String))];
  const widths = header.map((_, column) => all.reduce((width, row) => Math.max(width, row[column]?.length ?? 0), 0));
  const isNumeric = header.map((_, column) => rows.length > 0 && rows.every((row) => typeof row[column] === "number"));
  return all
    .map((row) =>
      row
        .map((cell, column) =>
          isNumeric[column] ? cell.padStart(widths[column] ?? 0) : cell.padEnd(widths[column] ?? 0),
        )
        .join("  ")
        .trimEnd(),
    )
    .join("\n");
}
