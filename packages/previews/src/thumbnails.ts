import type { ClientId } from "@holdfast/base";
import type { ByteRange } from "./core/byte-plan.ts";
import type { DocumentText } from "./core/document-text.ts";
import type { FailureReason } from "./core/failure.ts";

/** "small" and "large" are WebP pictures of at most 512 or 2048 px; "tags" is a JSON document with metadata. */
export type PictureJob = "small" | "large" | "tags";

/**
 * "text" and "ocr" give JSON for `parseDocumentText`: a document's own text, and what tesseract reads in a picture or on
 * scanned pages. "contents" is JSON that lists a zip, "pages" a PDF by LibreOffice. None of them is written to disk.
 */
export type DocumentJob = "text" | "ocr" | "contents" | "pages";

export type Wanted = PictureJob | DocumentJob;

/** Whether a job belongs to the readers of documents. */
export function isDocumentJob(wanted: Wanted): wanted is DocumentJob {
  return wanted !== "small" && wanted !== "large" && wanted !== "tags";
}

/** Parses the result of a "text" or "ocr" job. Throws if it is not JSON. */
export function parseDocumentText(bytes: Uint8Array): DocumentText {
  return JSON.parse(new TextDecoder().decode(bytes)) as DocumentText;
}

/** Which jobs this machine can run. The others have the outcome "none". */
export type Capabilities = Readonly<Record<DocumentJob, boolean>>;

/** The version of a file for which a picture or tags were made. */
export interface Origin {
  readonly ownerId: number;
  readonly entryId: number;
  readonly versionId: number;
}

/** The pictures and tags on a gateway's disk. They show what is in a file, so they must not outlast it. */
export interface CachedOrigins {
  /** Returns one origin for each cached item, including the items that earlier processes left on disk. */
  list(): Promise<Origin[]>;
  /**
   * Deletes the items of these origins. They are compared by identity, so they must be objects that `list` returned.
   */
  erase(origins: ReadonlySet<Origin>): Promise<void>;
  /** Called after an item was added. Its file may have been deleted while it was being made. */
  onAdded: ((origin: Origin) => void) | undefined;
}

/** One version of a file. */
export interface ThumbnailSource {
  /** Hex digits that identify content and owner, used as the cache key. */
  readonly contentKey: string;
  /** The version that the results belong to. If it is undefined, only failures are cached. */
  readonly origin: Origin | undefined;
  /** A worker process that has read files of one owner never gets those of another. */
  readonly owner: string;
  /** Who asks. Workers are divided between clients. */
  readonly client: ClientId;
  readonly name: string;
  readonly sizeBytes: number;
  /** The range must be within the file. */
  readonly read: (range: ByteRange, signal: AbortSignal) => AsyncIterable<Uint8Array>;
}

/** `none`: files of this kind have no thumbnail, no tags, no text, and so on. */
export type Outcome =
  | { readonly kind: "made"; readonly bytes: Uint8Array }
  | { readonly kind: "none" }
  | {
      readonly kind: "failed";
      readonly reason: FailureReason;
      /** The library's error message, for the log. */
      readonly detail?: string;
    };

/**
 * The priority of a job that no user is waiting for. Such a job starts only while its client has no other job waiting,
 * and has no timeout in the queue. "background" jobs run one at a time. Jobs with `onStart` have a worker of their own,
 * and the caller must keep them brief: `onStart` is called when the worker begins, and aborting the job frees that
 * worker immediately.
 */
export type Priority = "background" | { readonly onStart: () => void };

/** Creates thumbnails, tags and document text from files, in sandboxed worker processes. */
export interface Thumbnails {
  /** Absent if nothing is kept on disk. */
  readonly cached?: CachedOrigins;
  /**
   * Returns the outcome of a job, from the cache if possible. "ocr" always runs in the background, after other jobs.
   * Errors: cancelled; tooBusy after a long wait in the queue (try again); notFound if this machine cannot create
   * thumbnails; dataLoss and unavailable if the file cannot be read.
   */
  get(source: ThumbnailSource, wanted: Wanted, signal: AbortSignal, priority?: Priority): Promise<Outcome>;
  /** Looks for optional programs at most every five minutes. */
  capabilities(): Promise<Capabilities>;
  /** Stops all work and the worker processes. */
  stop(): Promise<void>;
}

/** For machines that cannot create thumbnails: no file has one. */
export const noThumbnails: Thumbnails = {
  get: async () => ({ kind: "none" }),
  capabilities: async () => ({ text: false, ocr: false, contents: false, pages: false }),
  stop: async () => undefined,
};
