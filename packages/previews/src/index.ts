export type { ByteRange } from "./core/byte-plan.ts";
export { searchableText } from "./core/document-text.ts";
export type { DocumentText } from "./core/document-text.ts";
export type { FailureReason } from "./core/failure.ts";
export { parseDocumentText } from "./jobs.ts";
export { noThumbnails } from "./thumbnails.ts";
export type { Capabilities, Wanted } from "./jobs.ts";
export type { CachedOrigins, Origin } from "./cached-origins.ts";
export type { Outcome, Priority, Thumbnails, ThumbnailSource } from "./thumbnails.ts";
