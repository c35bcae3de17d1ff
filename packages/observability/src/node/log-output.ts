import { fstatSync, writeSync } from "node:fs";

const newline = 0x0a;

/** Writes bytes and returns how many were written; throws if none can be. */
export type ByteSink = (bytes: Uint8Array) => number;

/**
 * Writes log lines to a file that may be on a full disk. Write errors are ignored, because a process must not exit just
 * because it cannot log. Lost lines are counted, and the count is logged with the next successful write.
 */
export class LogOutput {
  readonly #sink: ByteSink;
  readonly #describeLoss: (lineCount: number) => string;
  #lostCount = 0;
  /** Whether only a part of the last line was written. */
  #isTorn = false;

  constructor(sink: ByteSink, describeLoss: (lineCount: number) => string) {
    this.#sink = sink;
    this.#describeLoss = describeLoss;
  }

  /** Expects whole lines, each with its newline. Never throws. */
  write(lines: string): void {
    const end = this.#isTorn ? "\n" : "";
    const loss = this.#lostCount > 0 ? this.#describeLoss(this.#lostCount) : "";
    const bytes = Buffer.from(`${end}${loss}${lines}`);
    const writtenBytes = this.#tryWrite(bytes);
    const isWhole = writtenBytes === bytes.length;
    if (writtenBytes > 0) this.#isTorn = !isWhole;
    const lostBytes = bytes.subarray(Math.max(writtenBytes, bytes.length - Buffer.byteLength(lines)));
    this.#lostCount = isWhole ? 0 : this.#lostCount + lostBytes.filter((byte) => byte === newline).length;
  }

  #tryWrite(bytes: Uint8Array): number {
    try {
      return this.#sink(bytes);
    } catch {
      // `write` counts the lost lines and reports them later.
      return 0;
    }
  }
}

/** Standard output and standard error. */
export type StandardDescriptor = 1 | 2;

/**
 * Opens standard output or standard error for log lines. If the output is a file, writes are synchronous. If it is a
 * terminal or a pipe, they go through Node's stream.
 */
export function openLogOutput(descriptor: StandardDescriptor, describeLoss: (lineCount: number) => string): LogOutput {
  return new LogOutput(sinkOf(descriptor), describeLoss);
}

function sinkOf(descriptor: StandardDescriptor): ByteSink {
  if (fstatSync(descriptor).isFile()) return (bytes) => writeSync(descriptor, bytes);
  const stream = descriptor === 1 ? process.stdout : process.stderr;
  // Without a listener, a closed pipe would end the process.
  stream.on("error", () => undefined);
  return (bytes) => {
    stream.write(bytes);
    return bytes.length;
  };
}
