import { create } from "@bufbuild/protobuf";
import { counted, utf8Length, type HoldfastError } from "@holdfast/base";
import { RestoreFailureSchema, type FolderRestoreReport } from "@holdfast/proto/offsite/v1/folder_restore";
import type { CopyObserver } from "./tree-copy.ts";

/** The size of the failures in the summary. The result of a job may have 64 KiB. */
const summaryBytesMax = 48 * 1024;
const failureOverheadBytes = 12;
/** The length of the text that lists the failures for the owner, which is enough for about 100,000 files. */
const textLengthMax = 16 * 1024 * 1024;

/** Collects the results of a restore. */
export class RestoreReport implements CopyObserver {
  readonly summary: FolderRestoreReport;
  readonly #onProgress: (doneBytes: number) => void;
  readonly #lines: string[] = [];
  #doneBytes = 0;
  #summaryBytes = 0;
  #textLength = 0;

  constructor(summary: FolderRestoreReport, onProgress: (doneBytes: number) => void) {
    this.summary = summary;
    this.#onProgress = onProgress;
  }

  advanced(bytes: number): void {
    this.#onProgress((this.#doneBytes += bytes));
  }

  restored(sizeBytes: number): void {
    this.summary.restoredFileCount++;
    this.summary.restoredBytes += BigInt(sizeBytes);
  }

  present(): void {
    this.summary.presentFileCount++;
  }

  failed(path: string, remark: string, cause?: HoldfastError): void {
    const reason = `${remark} ${cause?.message ?? ""}`.trim();
    // The target's errors name its location, which only administrators may know.
    const reasonForOwner =
      cause?.kind === "dataLoss" ? `${remark} Its data in the backup is missing or damaged.`.trim() : reason;
    const line = `${path}: ${reasonForOwner}\n`;
    this.summary.failureCount++;
    this.#summaryBytes += utf8Length(path) + utf8Length(reason) + failureOverheadBytes;
    if (this.#summaryBytes <= summaryBytesMax)
      this.summary.failures.push(create(RestoreFailureSchema, { path, reason }));
    this.#textLength += line.length;
    if (this.#textLength <= textLengthMax) this.#lines.push(line);
  }

  /** Returns the list of failures as the content of a text file. */
  failureText(): string {
    const omittedCount = Number(this.summary.failureCount) - this.#lines.length;
    const end = omittedCount === 0 ? "" : `... and ${counted(omittedCount, "other item")}\n`;
    return `These items could not be restored from the backup. Ask your administrator to try another snapshot.\n\n${this.#lines.join("")}${end}`;
  }
}
