import type { ClientId } from "@holdfast/base";
import type { ByteRange } from "./core/byte-plan.ts";
import type { DocumentText } from "./core/document-text.ts";
import type { FailureReason } from "./core/failure.ts";

/**
 * The jobs that produce results which are cached on disk.
 * - `small`, `large`: a WebP thumbnail of at most 512 or 2048 px.
 * - `tags`: the file's metadata as JSON, such as its dimensions, duration, camera or artist.
 */
export type PictureJob = "small" | "large" | "tags";

/**
 * The jobs that read a document's content. Their results are never written to disk.
 * - `text`: the document's text, as JSON for `parseDocumentText`.
 * - `ocr`: the text that tesseract recognises in an image or on scanned pages, in the same form.
 * - `contents`: the list of files in a zip, as JSON.
 * - `pages`: the document converted to PDF by LibreOffice.
 */
export type DocumentJob = "text" | "ocr" | "contents" | "pages";

/** The job that a caller requests for a file. */
export type Wanted = PictureJob | DocumentJob;

/** Whether a job reads a document's content. */
export function isDocumentJob(wanted: Wanted): wanted is DocumentJob {
  return wanted !== "small" && wanted !== "large" && wanted !== "tags";
}

/** Parses the result of a "text" or "ocr" job. Throws if it is not JSON. */
export function parseDocumentText(bytes: Uint8Array): DocumentText {
  return JSON.parse(new TextDecoder().decode(bytes)) as DocumentText;
}

/** The jobs that this machine can run. Any other job has the outcome "none". */
export type Capabilities = Readonly<Record<DocumentJob, boolean>>;

/** The file version from which a thumbnail or tags were created. */
export interface Origin {
  readonly ownerId: number;
  readonly entryId: number;
  readonly versionId: number;
}

/**
 * The thumbnails and tags that are cached on a gateway's disk. They reveal a file's content, so they must be deleted
 * with the file.
 */
export interface CachedOrigins {
  /** Returns one origin for each cached item, including the items that earlier processes left on disk. */
  list(): Promise<Origin[]>;
  /**
   * Deletes the items of these origins. They are compared by identity, so they must be objects that `list` returned.
   */
  erase(origins: ReadonlySet<Origin>): Promise<void>;
  /** Called after an item was added. The item's file may have been deleted while the item was being created. */
  onAdded: ((origin: Origin) => void) | undefined;
}

/** One version of a file. */
export interface ThumbnailSource {
  /** Hex digits that identify content and owner, used as the cache key. */
  readonly contentKey: string;
  /** The version that the results belong to. If it is undefined, only failures are cached. */
  readonly origin: Origin | undefined;
  /**
   * An opaque key for the file's owner. A worker process that has read one owner's files never receives another owner's
   * files.
   */
  readonly owner: string;
  /** The client that requests the job. Workers are shared fairly between clients. */
  readonly client: ClientId;
  readonly name: string;
  readonly sizeBytes: number;
  /** The range must be within the file. */
  readonly read: (range: ByteRange, signal: AbortSignal) => AsyncIterable<Uint8Array>;
}

/** The result of a job. "none" means that the job does not apply to this kind of file. */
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
 * and has no timeout in the queue. "background" jobs run one at a time.
 */
export type Priority = "background" | BriefPriority;

/**
 * The priority of a background job that its caller aborts if it takes too long. Brief jobs have a worker of their own,
 * which aborting the job frees immediately.
 */
interface BriefPriority {
  /** Called when the worker begins the job, so that the caller can start timing it. */
  readonly onStart: () => void;
}

/**
 * Creates everything that is derived from a file's content: thumbnails, metadata, text, zip listings and PDF previews.
 * The work runs in sandboxed worker processes.
 */
export interface Thumbnails {
  /** Absent if nothing is kept on disk. */
  readonly cached?: CachedOrigins;
  /**
   * Returns the outcome of a job, from the cache if possible. "ocr" always runs in the background, after other jobs.
   * Errors: cancelled; tooBusy after a long wait in the queue (try again); notFound if this machine cannot create
   * thumbnails; dataLoss and unavailable if the file cannot be read.
   */
  get(source: ThumbnailSource, wanted: Wanted, signal: AbortSignal, priority?: Priority): Promise<Outcome>;
  /** Returns the jobs that this machine can run. It checks for the optional programs at most every five minutes. */
  capabilities(): Promise<Capabilities>;
  /** Stops all work and the worker processes. */
  stop(): Promise<void>;
}

/** The implementation for machines that cannot create thumbnails. Every job has the outcome "none". */
export const noThumbnails: Thumbnails = {
  get: async () => ({ kind: "none" }),
  capabilities: async () => ({ text: false, ocr: false, contents: false, pages: false }),
  stop: async () => undefined,
};
