export type { ByteRange } from "./core/byte-plan.ts";
export { parseDocumentText, searchableText } from "./core/document-text.ts";
export type { DocumentText } from "./core/document-text.ts";
export type { FailureReason } from "./core/failure.ts";
export { noThumbnails } from "./thumbnails.ts";
export type { Capabilities, Outcome, Thumbnails, ThumbnailSource, Wanted } from "./thumbnails.ts";
