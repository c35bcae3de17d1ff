import { equalBytes, mayUseOwn, ok, toHex, type AccountPrincipal, type Principal } from "@holdfast/base";
import type { Resource } from "../../kernel/feature.ts";
import { notFound } from "../../kernel/refusals.ts";
import { optional, ownWriter, writerOf } from "../../kernel/resources.ts";
import { orderedPageAfter } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { managedLink } from "../changes/link-access.ts";
import { destination, fileDestination, type Destination, type FilePlace } from "../tree/access.ts";
import { namedUploadKey, namedUploadsSet, uploadTable, type UploadRecord } from "../tree/upload-tables.ts";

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
    return isOutside || isOthers(writer, upload) ? notFound("upload") : ok(upload);
  };
}

/** Whether a principal may see and cancel an upload that a visitor sends through a link. */
export function managesUpload(tables: TableReader, principal: Principal, upload: UploadRecord): boolean {
  if (principal.kind !== "account" || isOthers(principal, upload)) return false;
  return managedLink(upload.ownerId)(tables, principal).ok;
}

/** As `ownUpload`, or a visitor's upload through a link that the principal manages. */
export function cancellableUpload(uploadId: string): Resource<UploadRecord | undefined> {
  return (tables, principal) => {
    const upload = readUpload(tables, uploadId);
    const isManaged = upload !== undefined && managesUpload(tables, principal, upload);
    return isManaged ? ok(upload) : ownUpload(uploadId)(tables, principal);
  };
}

/** An upload with its id. */
export type FoundUpload = UploadRecord & { readonly uploadId: string };

/** The uploads that the account's clients have given a name, as far as `ownUpload` allows them. Some may have expired. */
export function ownUploadsNamed(clientName: string): Resource<readonly FoundUpload[]> {
  return (tables, principal) => {
    const prefix = namedUploadKey(clientName);
    const set = namedUploadsSet(writerOf(principal)?.userId ?? 0);
    const found: FoundUpload[] = [];
    let [key] = orderedPageAfter(tables, set, { key: prefix, limit: 1 });
    while (key !== undefined && equalBytes(key.subarray(0, prefix.length), prefix)) {
      const uploadId = toHex(key.subarray(prefix.length));
      const upload = ownUpload(uploadId)(tables, principal);
      if (upload.ok && upload.value !== undefined) found.push({ ...upload.value, uploadId });
      [key] = orderedPageAfter(tables, set, { key, limit: 1 });
    }
    return ok(found);
  };
}

/** Where a client says that a file will go; undefined if it does not say, or the folder is not there yet. Errors: `denied`. */
export function plannedDestination(file: FilePlace | undefined): Resource<Destination | undefined> {
  return (tables, principal) => {
    const found = file && fileDestination({ ...file, createParents: false })(tables, principal);
    return found === undefined || (!found.ok && found.error.kind === "notFound") ? ok(undefined) : found;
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
