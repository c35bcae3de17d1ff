export type { VersionPlace } from "../domain/files/tree/version-place.ts";
export type {
  Catalogue,
  CatalogueChunk,
  CatalogueExtent,
  CatalogueItem,
  CatalogueOwner,
  CatalogueVersion,
} from "./catalogue.ts";
export { openBackupCatalogue } from "./node/open-backup.ts";
