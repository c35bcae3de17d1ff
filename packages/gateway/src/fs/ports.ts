/** Re-exports the interfaces to masters and chunkservers, which `@holdfast/client` implements. */
export type {
  ByteRange,
  CommandCase,
  CommandOptions,
  FileBytes,
  LocatedFile,
  MasterClient as Masters,
  RequestOrigin,
  RequestScope,
  WrittenBytes,
} from "@holdfast/client";
export { ContentHasher, withLongRetries } from "@holdfast/client";
