export {
  formatOfLevel,
  formerEmptyDataFormat,
  requireSupportedLevel,
  requireSupportedTables,
  tooOldError,
} from "./data-format.ts";
export { checksumOfRow, RowChecksums } from "./row-checksums.ts";
export { rowsIn, RowWriter } from "./snapshot-rows.ts";
export { digestKey, isDigestKey, TableDigest } from "./table-digest.ts";
