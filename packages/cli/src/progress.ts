import { formatBytes } from "@holdfast/base";
import { formatDuration, printable, type Output } from "./output.ts";

/** The running totals of a transfer. `--json` prints them under these names. */
export interface ProgressCounts {
  filesTotal: number;
  filesDone: number;
  bytesTotal: number;
  bytesDone: number;
  errorCount: number;
  /** The number of files that were skipped because the target already had the same file. */
  filesUnchanged: number;
}

/** Receives the progress of one file. */
export interface FileProgress {
  add(bytes: number): void;
  done(): void;
  failed(): void;
}

interface RunningFile {
  readonly name: string;
  readonly sizeBytes: number;
  bytesDone: number;
}

const terminalIntervalMs = 125;
const plainIntervalMs = 30_000;
const filesShownMax = 4;
/** Each file takes about as long as this many bytes of content would, in addition to its own. */
const fileCostBytes = 16 * 1024;

/**
 * Shows a transfer's progress. On a terminal, a block of lines is updated up to 8 times a second. Otherwise, a line is
 * printed every 30 s. With `--json`, the output is JSON Lines. All other output goes to standard error.
 */
export class Progress {
  readonly counts: ProgressCounts = {
    filesTotal: 0,
    filesDone: 0,
    bytesTotal: 0,
    bytesDone: 0,
    errorCount: 0,
    filesUnchanged: 0,
  };
  readonly #output: Output;
  readonly #isTerminal: boolean;
  readonly #startedAtMs = performance.now();
  readonly #running = new Set<RunningFile>();
  readonly #timer: NodeJS.Timeout;
  #shownLineCount = 0;
  #isTotalKnown = false;

  /** Without `isDrawn`, the progress is only counted. */
  constructor(output: Output, { isDrawn = true } = {}) {
    this.#output = output;
    this.#isTerminal = process.stderr.isTTY && !output.isJson;
    this.#timer = setInterval(() => isDrawn && this.#draw(), this.#isTerminal ? terminalIntervalMs : plainIntervalMs);
    this.#timer.unref();
  }

  /** Sets the size of the whole transfer, so that a percentage and the remaining time can be shown. */
  setTotals(files: number, bytes: number): void {
    this.#isTotalKnown = true;
    this.counts.filesTotal = files;
    this.counts.bytesTotal = bytes;
  }

  /** Registers a file. The caller reports progress through the returned object, and calls `done` or `failed` once. */
  file(name: string, sizeBytes: number): FileProgress {
    const file: RunningFile = { name, sizeBytes, bytesDone: 0 };
    this.#running.add(file);
    return {
      add: (bytes) => {
        file.bytesDone += bytes;
        this.counts.bytesDone += bytes;
      },
      done: () => {
        this.#running.delete(file);
        this.counts.filesDone++;
      },
      failed: () => {
        // A file can still fail after `done`, for example if it changed during the upload. Its bytes then stay counted.
        if (this.#running.delete(file)) this.counts.bytesDone -= file.bytesDone;
      },
    };
  }

  /** Estimates the remaining time from the rate so far. Returns undefined until something has been transferred. */
  secondsLeft(): number | undefined {
    const { bytesDone, bytesTotal, filesDone, filesTotal } = this.counts;
    const [done, total] = [bytesDone + filesDone * fileCostBytes, bytesTotal + filesTotal * fileCostBytes];
    return done > 0 ? Math.round((Math.max(0, total - done) * this.#seconds()) / done) : undefined;
  }

  /** Prints a line above the progress block. */
  interject(text: string): void {
    this.erase();
    this.#output.note(text);
  }

  /** Removes the block until it is next drawn, so that something else can be printed. */
  erase(): void {
    if (this.#shownLineCount > 0) process.stderr.write(`\u001b[${this.#shownLineCount}A\u001b[0J`);
    this.#shownLineCount = 0;
  }

  /** Removes the block. Returns the duration of the transfer in seconds. */
  stop(): number {
    clearInterval(this.#timer);
    this.erase();
    return this.#seconds();
  }

  /** Removes the block and prints a summary. */
  finish(): void {
    const { counts } = this;
    const seconds = this.stop();
    const bytesPerSecond = Math.round(counts.bytesDone / seconds);
    this.#output.record({ messageType: "summary", ...counts, seconds, bytesPerSecond });
    if (this.#output.isJson) return;
    const unchanged = counts.filesUnchanged === 0 ? "" : `, ${counts.filesUnchanged} unchanged`;
    const done = `${counts.filesDone} ${counts.filesDone === 1 ? "file" : "files"}, ${formatBytes(counts.bytesDone)}`;
    this.#output.note(`${done} in ${formatDuration(seconds)} (${formatBytes(bytesPerSecond)}/s)${unchanged}`);
  }

  #seconds(): number {
    return Math.max(0.001, (performance.now() - this.#startedAtMs) / 1_000);
  }

  #headline(): string {
    const { counts } = this;
    const seconds = this.#seconds();
    const rate = counts.bytesDone / seconds;
    const clock = `[${formatDuration(seconds)}]`;
    const errors = `errors ${counts.errorCount}`;
    if (!this.#isTotalKnown) {
      return `${clock} ${counts.filesDone} files  ${formatBytes(counts.bytesDone)}  ${formatBytes(rate)}/s  ${errors}`;
    }
    const percent = counts.bytesTotal === 0 ? 100 : Math.floor((counts.bytesDone / counts.bytesTotal) * 100);
    const secondsLeft = this.secondsLeft();
    const left = secondsLeft === undefined ? "unknown" : formatDuration(secondsLeft);
    const bytes = `${formatBytes(counts.bytesDone)}/${formatBytes(counts.bytesTotal)}`;
    return `${clock} ${percent}%  ${counts.filesDone}/${counts.filesTotal} files  ${bytes}  ${formatBytes(rate)}/s  ETA ${left}  ${errors}`;
  }

  #draw(): void {
    if (this.#output.isJson) return this.#output.record({ messageType: "status", ...this.counts });
    if (!this.#isTerminal) return this.#output.note(this.#headline());
    this.erase();
    const files = [...this.#running].slice(0, filesShownMax).map(fileLine);
    const lines = [this.#headline(), ...files].map((line) => line.slice(0, (process.stderr.columns ?? 80) - 1));
    process.stderr.write(`${lines.join("\n")}\n`);
    this.#shownLineCount = lines.length;
  }
}

function fileLine(file: RunningFile): string {
  const share = file.sizeBytes === 0 ? 1 : Math.min(1, file.bytesDone / file.sizeBytes);
  const filled = Math.round(share * 10);
  return `  ${"▓".repeat(filled)}${"░".repeat(10 - filled)}  ${printable(file.name)}  ${Math.floor(share * 100)}%`;
}
