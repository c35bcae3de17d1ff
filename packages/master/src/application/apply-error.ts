import { errorMessageOf, HoldfastError } from "@holdfast/base";
import { decodeBatch } from "@holdfast/domain";
import type { CommittedEntry } from "@holdfast/raft";

/** Reports that applying a committed log entry threw an exception. The cause is a bug in Holdfast, not a disk fault. */
export class ApplyError extends HoldfastError {
  /** The position of the entry in the log. */
  readonly index: number;
  /** The distinct kinds of the entry's events, separated by commas. */
  readonly eventKinds: string;

  constructor({ index, data }: CommittedEntry, cause: unknown) {
    const eventKinds = [...new Set(decodeBatch(data).events.map(({ kind }) => kind))].join(", ");
    const reason = errorMessageOf(cause);
    super(
      "internal",
      `This master cannot apply log entry ${index} (${eventKinds}): ${reason}. This is a bug in Holdfast, not a disk failure, and no data was deleted. See "A master cannot apply a log entry" at /help/reference/recovery in the web app.`,
      { cause },
    );
    this.index = index;
    this.eventKinds = eventKinds;
  }
}
