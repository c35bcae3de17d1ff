import { mayUseOwn, ok, type AccountPrincipal } from "@holdfast/base";
import type { Resource } from "../../kernel/feature.ts";
import { notFound } from "../../kernel/refusals.ts";
import { optional, ownWriter, writerOf } from "../../kernel/resources.ts";
import type { TableReader } from "../../store/tables.ts";
import { destination, fileDestination, type Destination } from "../entries/access.ts";
import { uploadTable, type UploadRecord } from "./state.ts";

/** The upload with an id that a request names, whoever started it. */
function readUpload(tables: TableReader, uploadId: string): UploadRecord | undefined {
  return /^[0-9a-f]{32}$/.test(uploadId) ? tables.get(uploadTable, [uploadId]) : undefined;
}

/** Whether an upload is hidden from an app password that may not delete permanently, because somebody else began it. */
export function isOthers({ appPasswordId }: AccountPrincipal, upload: UploadRecord): boolean {
  return appPasswordId !== undefined && upload.appPasswordId !== undefined && upload.appPasswordId !== appPasswordId;
}

/**
 * An upload of the account that asks; undefined if it has none with this id. Errors: `notFound` (outside of an app
 * password's folder, or see `isOthers`).
 */
export function ownUpload(uploadId: string): Resource<UploadRecord | undefined> {
  return (tables, principal) => {
    const upload = readUpload(tables, uploadId);
    const writer = writerOf(principal);
    if (upload === undefined || writer === undefined || !mayUseOwn(writer.userId, "change", upload.ownerId))
      return ok(undefined);
    const isOutside = writer.folderId !== 0 && !destination(upload.parentId)(tables, principal).ok;
    return isOutside || isOthers(writer, upload) ? notFound("The upload") : ok(upload);
  };
}

/** The `access` of a command that goes on with an upload. `target` is undefined if the file could not be stored now. */
export function accessToContinue(uploadId: string) {
  const target: Resource<Destination | undefined> = (tables, principal) => {
    const upload = readUpload(tables, uploadId);
    return optional(upload && fileDestination(upload))(tables, principal);
  };
  return { writer: ownWriter, upload: ownUpload(uploadId), target };
}
