export { DecodeFailure } from "../decoders/source-file.ts";
export type { ArchiveFile, ArchiveItem } from "./archive.ts";
export { readArchive } from "./read-archive.ts";
