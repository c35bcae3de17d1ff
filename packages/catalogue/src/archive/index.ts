export {
  baseName,
  findArchives,
  logName,
  readArchive,
  readRecordsPosition,
  readSegments,
} from "./node/archive-folder.ts";
export type { Archive, ArchiveBase, ArchiveEnd, RecordsPosition } from "./node/archive-folder.ts";
export { frameSegment, segmentsIn, type Segment } from "./segment.ts";
