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
  /** Receives whole lines, each with its newline. Default: writes to standard error. */
  readonly write?: ((lines: string) => void) | undefined;
  /** Events that come by the thousand. At the level info they are written up to 100 ms late, so a crash can lose them. */
  readonly bufferedEvents?: readonly string[];
}

/** Writes one JSON object per line: time, level, event, then the fields. */
export function createJsonLogger(options: JsonLoggerOptions): Logger {
  const output = new LineBuffer(options.write ?? standardErrorWriter(options));
  const lowest = levels.indexOf(options.levelMin ?? "info");
  const bind = (bound: LogFields): Logger => {
    const at =
      (level: LogLevel) =>
      (event: string, fields?: LogFields): void => {
        if (levels.indexOf(level) < lowest) return;
        output.add(lineOf(options.clock, level, event, bound, fields));
        if (level !== "info" || options.bufferedEvents?.includes(event) !== true) output.flush();
        else output.flushSoon();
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

const bufferMs = 100;
const bufferedLengthMax = 64 * 1024;

/** Gathers lines in their order, to save a system call for each. */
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

function lineOf(
  clock: Pick<Clock, "wallMs">,
  level: LogLevel,
  event: string,
  ...fields: (LogFields | undefined)[]
): string {
  return `${JSON.stringify(Object.assign({ time: isoTime(clock.wallMs()), level, event }, ...fields))}\n`;
}

let lastSecond = { seconds: Number.NaN, text: "" };

/** As `toISOString`, which takes longer than all the rest of a line. */
function isoTime(atMs: number): string {
  const seconds = Math.floor(atMs / 1000);
  if (seconds !== lastSecond.seconds) lastSecond = { seconds, text: new Date(atMs).toISOString().slice(0, -4) };
  return `${lastSecond.text}${String(Math.floor(atMs - seconds * 1000)).padStart(3, "0")}Z`;
}
