import { closeSync, openSync, writeSync } from "node:fs";
import type { Clock } from "@holdfast/runtime";
import { createLogger, type LogFields, type Logger, type LogLevel } from "../logger.ts";
import { LogOutput, openLogOutput } from "./log-output.ts";

const severities: Readonly<Record<LogLevel, number>> = { debug: 0, info: 1, warn: 2, error: 3 };

export interface JsonLoggerOptions {
  readonly clock: Clock;
  /** Lower levels are dropped. Default "info". */
  readonly levelMin?: LogLevel;
  /** Added to every line, such as role and node. */
  readonly fields?: LogFields;
  /** Receives whole lines, each with its newline. Default: writes to standard error. */
  readonly write?: ((lines: string) => void) | undefined;
  /** Frequent events whose info lines are buffered for up to 100 ms. A crash can lose these lines. */
  readonly bufferedEvents?: readonly string[];
}

/** Writes one JSON object per line: time, level, event, then the fields. */
export function createJsonLogger(options: JsonLoggerOptions): Logger {
  const output = new LineBuffer(options.write ?? standardErrorWriter(options));
  const severityMin = severities[options.levelMin ?? "info"];
  return createLogger((level, event, boundFields, fields) => {
    if (severities[level] < severityMin) return;
    output.add(lineOf(options.clock, level, event, boundFields, fields));
    if (level === "info" && options.bufferedEvents?.includes(event) === true) output.flushSoon();
    else output.flush();
  }, options.fields);
}

const bufferMs = 100;
const bufferedLengthMax = 64 * 1024;

/** Collects lines so that several can be written with one system call. */
class LineBuffer {
  readonly #write: (lines: string) => void;
  #lines = "";
  #timer: NodeJS.Timeout | undefined;

  constructor(write: (lines: string) => void) {
    this.#write = write;
  }

  add(line: string): void {
    this.#lines += line;
  }

  readonly flush = (): void => {
    if (this.#timer !== undefined) process.off("exit", this.flush);
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const lines = this.#lines;
    this.#lines = "";
    this.#write(lines);
  };

  flushSoon(): void {
    if (this.#lines.length > bufferedLengthMax) return this.flush();
    if (this.#timer !== undefined) return;
    this.#timer = setTimeout(this.flush, bufferMs).unref();
    process.on("exit", this.flush);
  }
}

function standardErrorWriter({ clock, fields }: JsonLoggerOptions): (line: string) => void {
  const describeLoss = (lineCount: number): string => lineOf(clock, "warn", "log.lines_lost", { ...fields, lineCount });
  const output = openLogOutput(2, describeLoss);
  return (line) => output.write(line);
}

/**
 * Returns a writer that appends log lines to a file. After the writer has been disposed, further lines are dropped. The
 * writer never throws. Instead, it counts the lines that could not be written, and reports the count with the next
 * successful write.
 */
export function openLogFile(file: string): Disposable & { readonly write: (line: string) => void } {
  let descriptor: number | undefined;
  let isClosed = false;
  const output = new LogOutput(
    (bytes) => {
      descriptor ??= openSync(file, "a");
      return writeSync(descriptor, bytes);
    },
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

function lineOf(
  clock: Pick<Clock, "wallMs">,
  level: LogLevel,
  event: string,
  ...fields: (LogFields | undefined)[]
): string {
  return `${JSON.stringify(Object.assign({ time: isoTime(clock.wallMs()), level, event }, ...fields))}\n`;
}

let lastSecond = { seconds: Number.NaN, text: "" };

/**
 * Formats a time like `toISOString`. Because `toISOString` is slower than formatting the rest of a log line, its result
 * is cached for each second.
 */
function isoTime(atMs: number): string {
  const seconds = Math.floor(atMs / 1000);
  if (seconds !== lastSecond.seconds) lastSecond = { seconds, text: new Date(atMs).toISOString().slice(0, -4) };
  return `${lastSecond.text}${String(Math.floor(atMs - seconds * 1000)).padStart(3, "0")}Z`;
}
