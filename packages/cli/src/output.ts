import { decodeFileTime, withInstalledCommands, otherOccurrenceMs } from "@holdfast/base";
import { installedCommands } from "@holdfast/runtime/installation";

/** Prints a command's output, either as text for people or, with `--json`, as JSON. */
export interface Output {
  readonly isJson: boolean;
  /** Prints a line for people; ignored with `--json`. */
  line(text: string): void;
  /** Prints the result for `--json`; otherwise ignored. */
  document(value: unknown): void;
  /** Prints a line of JSON Lines during long operations; ignored without `--json`. */
  record(value: unknown): void;
  /** Prints a message to standard error, with or without `--json`. Commands in it are adapted to this installation. */
  note(text: string): void;
}

/** Creates an `Output` that writes to standard output and standard error. */
export function createOutput(isJson: boolean): Output {
  const printJson = (value: unknown): void => {
    if (isJson) process.stdout.write(`${JSON.stringify(value, bigIntAsNumber)}\n`);
  };
  return {
    isJson,
    line(text) {
      if (!isJson) process.stdout.write(`${text}\n`);
    },
    document: printJson,
    record: printJson,
    note: (text) => void process.stderr.write(`${withOwnCommands(text)}\n`),
  };
}

/** Adapts the commands in a message to this installation. Do not pass it listings, whose names must stay unchanged. */
export function withOwnCommands(message: string): string {
  return withInstalledCommands(message, installedCommands());
}

const bigIntAsNumber = (_key: string, value: unknown): unknown => (typeof value === "bigint" ? Number(value) : value);

/**
 * Returns standard output, and makes the process exit with code 0 when that stream is closed, for example by `head`.
 * Use it for commands that do nothing but print.
 */
export function stdoutUntilClosed(): NodeJS.WriteStream {
  return process.stdout.off("error", endIfClosed).prependListener("error", endIfClosed);
}

function endIfClosed({ code }: NodeJS.ErrnoException): void {
  if (code === "EPIPE") process.exit(0);
}

const pad = (value: number): string => String(value).padStart(2, "0");

/** Formats a duration such as "0:42" or "1:02:03". */
export function formatDuration(seconds: number): string {
  const whole = Math.max(0, Math.round(seconds));
  const minutes = Math.floor(whole / 60);
  return minutes < 60
    ? `${minutes}:${pad(whole % 60)}`
    : `${Math.floor(minutes / 60)}:${pad(minutes % 60)}:${pad(whole % 60)}`;
}

/** Formats a time such as "2026-11-22 17:33", in local time. */
export function formatTime(unixMs: number | bigint): string {
  const date = new Date(decodeFileTime(unixMs));
  return `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())} ${pad(date.getHours())}:${pad(date.getMinutes())}`;
}

/**
 * Formats a time such as "2026-11-22 17:33:05", in local time. A time that occurs twice because the clocks go back gets
 * its offset from UTC, so that it can be passed to an option such as `--to`.
 */
export function formatExactTime(unixMs: number | bigint): string {
  const date = new Date(decodeFileTime(unixMs));
  const text = `${formatTime(unixMs)}:${pad(date.getSeconds())}`;
  if (otherOccurrenceMs(date.getTime()) === undefined) return text;
  const offsetMinutes = Math.abs(date.getTimezoneOffset());
  return `${text}${date.getTimezoneOffset() > 0 ? "-" : "+"}${pad(Math.floor(offsetMinutes / 60))}:${pad(offsetMinutes % 60)}`;
}

/** Replaces control characters, because other users could put terminal escapes into names. */
export function printable(text: string): string {
  return text.replaceAll(/\p{Cc}/gu, " ");
}

/** Formats a time for `--json`, in ISO 8601. */
export const isoTime = (unixMs: number | bigint): string => new Date(decodeFileTime(unixMs)).toISOString();

/** Like `isoTime`, but returns undefined for a time that is absent or 0, which means "not set" in the protocol. */
export const isoTimeIfSet = (unixMs: number | bigint | undefined) => (unixMs ? isoTime(unixMs) : undefined);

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
