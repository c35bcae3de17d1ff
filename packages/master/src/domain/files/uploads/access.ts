import { mayUseOwn, ok } from "@holdfast/base";
import type { Resource } from "../../kernel/feature.ts";
import { notFound } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { destination } from "../entries/access.ts";
import { uploadTable, type UploadRecord } from "./state.ts";

/** The upload with an id that a request names, whoever started it. */
export function readUpload(tables: TableReader, uploadId: string): UploadRecord | undefined {
  return /^[0-9a-f]{32}$/.test(uploadId) ? tables.get(uploadTable, [uploadId]) : undefined;
}

/** An upload of the account that asks; undefined if it has none with this id. Errors: `notFound` (outside of its folder). */
export function ownUpload(uploadId: string): Resource<UploadRecord | undefined> {
  return (tables, principal) => {
    const upload = readUpload(tables, uploadId);
    if (upload === undefined || principal.kind !== "account" || !mayUseOwn(principal.userId, "change", upload.ownerId))
      return ok(undefined);
    const isOutside = principal.folderId !== 0 && !destination(upload.parentId)(tables, principal).ok;
    return isOutside ? notFound("The upload") : ok(upload);
  };
}
