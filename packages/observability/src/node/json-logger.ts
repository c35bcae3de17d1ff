import { closeSync, openSync, writeSync } from "node:fs";
import type { Clock } from "@holdfast/runtime";
import type { LogFields, Logger } from "../logger.ts";
import { LogOutput, openLogOutput } from "./log-output.ts";

const levels = ["debug", "info", "warn", "error"] as const;
export type LogLevel = (typeof levels)[number];

export interface JsonLoggerOptions {
  readonly clock: Clock;
  /** Lower levels are dropped. Default "info". */
  readonly levelMin?: LogLevel;
  /** Added to every line, such as role and node. */
  readonly fields?: LogFields;
  /** Receives each line with its newline. Default: writes to standard error. */
  readonly write?: ((line: string) => void) | undefined;
}

/** Writes one JSON object per line: time, level, event, then the fields. */
export function createJsonLogger(options: JsonLoggerOptions): Logger {
  const write = options.write ?? standardErrorWriter(options);
  const lowest = levels.indexOf(options.levelMin ?? "info");
  const bind = (bound: LogFields): Logger => {
    const at =
      (level: LogLevel) =>
      (event: string, fields?: LogFields): void => {
        if (levels.indexOf(level) < lowest) return;
        write(lineOf(options.clock, level, event, { ...bound, ...fields }));
      };
    return {
      debug: at("debug"),
      info: at("info"),
      warn: at("warn"),
      error: at("error"),
      child: (fields) => bind({ ...bound, ...fields }),
    };
  };
  return bind(options.fields ?? {});
}

function standardErrorWriter({ clock, fields }: JsonLoggerOptions): (line: string) => void {
  const describeLoss = (lineCount: number): string => lineOf(clock, "warn", "log.lines_lost", { ...fields, lineCount });
  const output = openLogOutput(2, describeLoss);
  return (line) => output.write(line);
}

/**
 * Appends a logger's lines to a file, which stays open until this is disposed; later lines are dropped. Never throws: lines
 * that can't be written are counted in the next one that can.
 */
export function openLogFile(file: string): Disposable & { readonly write: (line: string) => void } {
  let descriptor: number | undefined;
  let isClosed = false;
  const output = new LogOutput(
    (bytes) => writeSync((descriptor ??= openSync(file, "a")), bytes),
    (lineCount) => lineOf({ wallMs: Date.now }, "warn", "log.lines_lost", { lineCount }),
  );
  return {
    write: (line) => (isClosed ? undefined : output.write(line)),
    [Symbol.dispose]: () => {
      if (!isClosed && descriptor !== undefined) closeSync(descriptor);
      isClosed = true;
    },
  };
}

function lineOf(clock: Pick<Clock, "wallMs">, level: LogLevel, event: string, fields: LogFields): string {
  const time = new Date(clock.wallMs()).toISOString();
  return `${JSON.stringify({ time, level, event, ...fields })}\n`;
}
