export type { ByteRange } from "./core/byte-plan.ts";
export { searchableText } from "./core/document-text.ts";
export type { DocumentText } from "./core/document-text.ts";
export type { FailureReason } from "./core/failure.ts";
export { noThumbnails, parseDocumentText } from "./thumbnails.ts";
export type {
  CachedOrigins,
  Capabilities,
  Origin,
  Outcome,
  Priority,
  Thumbnails,
  ThumbnailSource,
  Wanted,
} from "./thumbnails.ts";
