import type { Converter } from "./core/conversion.ts";
import type { DocumentText } from "./core/document-text.ts";
import type { VideoPlan } from "./core/video-plan.ts";

/**
 * The jobs that produce results which are cached on disk.
 * - `small`, `large`: a WebP thumbnail of at most 512 or 2048 px.
 * - `tags`: the file's metadata as JSON, such as its dimensions, duration, camera or artist.
 * - `logo`: a PNG for the organisation's logo, which is legible on any background.
 */
export type PictureJob = "small" | "large" | "tags" | "logo";

/**
 * The jobs that read a document's content. Their results are never written to disk.
 * - `text`: the document's text, as JSON for `parseDocumentText`.
 * - `ocr`: the text that tesseract recognises in an image or on scanned pages, in the same form.
 * - `contents`: the list of files in a zip or tar archive, as JSON.
 * - `pages`: the document converted to PDF by LibreOffice or Ghostscript.
 */
export type DocumentJob = "text" | "ocr" | "contents" | "pages";

/**
 * The jobs that convert a video for browsers. Their results are cached on disk.
 * - `video`: the plan of the conversion, as JSON for `parseVideoPlan`.
 * - `segment-N`: one segment of the playlist, as an MPEG transport stream.
 */
export type VideoJob = "video" | `segment-${number}`;

/** The segment that a worker converts. Segments are numbered from 0. */
export interface VideoSegment {
  readonly plan: VideoPlan;
  readonly number: number;
}

/** What ffmpeg may use during a video job. */
export interface VideoAccess {
  /** The HTTP proxy that serves the file, including its password. */
  readonly proxyUrl: string;
  readonly threadCount: number;
}

/** The job that a caller requests for a file. */
export type Wanted = PictureJob | DocumentJob | VideoJob;

/** A job as a worker receives it. */
export interface Task {
  readonly wanted: Wanted;
  /** The installed converters. If this is set, the worker converts the file instead of using its own decoders. */
  readonly converters?: readonly Converter[] | undefined;
  readonly segment?: VideoSegment | undefined;
}

/** Whether a job needs ffmpeg to convert a video. */
export function isVideoJob(wanted: Wanted): wanted is VideoJob {
  return wanted === "video" || wanted.startsWith("segment-");
}

/** Parses the result of a "video" job. Throws if it is not JSON. */
export function parseVideoPlan(bytes: Uint8Array): VideoPlan {
  return JSON.parse(new TextDecoder().decode(bytes)) as VideoPlan;
}

/** Whether a job reads a document's content. */
export function isDocumentJob(wanted: Wanted): wanted is DocumentJob {
  return ["text", "ocr", "contents", "pages"].includes(wanted);
}

/** Parses the result of a "text" or "ocr" job. Throws if it is not JSON. */
export function parseDocumentText(bytes: Uint8Array): DocumentText {
  return JSON.parse(new TextDecoder().decode(bytes)) as DocumentText;
}

/**
 * States which document jobs this machine can run. An unsupported job has the outcome "none". `pages` refers to Office
 * files, and `postScript` to the pages of PostScript files.
 */
export type Capabilities = Readonly<Record<DocumentJob | "postScript", boolean>>;
