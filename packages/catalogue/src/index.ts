export type { VersionPlace } from "@holdfast/domain/tree";
export { Catalogue } from "./catalogue.ts";
export type { CatalogueChunk, CatalogueExtent, CatalogueItem, CatalogueOwner, CatalogueVersion } from "./catalogue.ts";
export { openBackupCatalogue } from "./node/open-backup.ts";
export { RowFile } from "./node/row-file.ts";
export { ScratchFile } from "./node/scratch-file.ts";
