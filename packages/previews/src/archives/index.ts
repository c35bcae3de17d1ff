export { DecodeFailure } from "../decoders/source-file.ts";
export { UnsupportedArchive, type ArchiveFile, type ArchiveItem } from "./archive.ts";
export { readArchive } from "./read-archive.ts";
