import { parseObject } from "@holdfast/base";
import type { FileVersion } from "../../lib/addresses.ts";
import { basePath } from "../../lib/base-path.ts";
import { tryStorage } from "../../lib/browser-storage.ts";
import { isFromHere } from "../../lib/stored-records.ts";
import { join } from "./walk-drop.ts";

const key = "holdfast.uploads";
const rememberedMax = 200;

/**
 * Finds the upload that a file may continue. The hashes of the stored parts then decide whether it is the same file.
 * The date is not used, because an iPhone creates a new file each time a video is picked.
 */
export interface FileIdentity {
  readonly parentId: number;
  readonly path: string;
  readonly file: File;
}

/** A multipart upload that has not been committed. */
export interface RememberedUpload {
  readonly uploadId: string;
  /** The version that the user agreed to replace. */
  readonly replaced: FileVersion | undefined;
  /** See `isFromHere`. */
  readonly basePath?: string;
}

/** Returns an interrupted upload with the same folder, name and size. */
export function recallUpload(identity: FileIdentity): RememberedUpload | undefined {
  return read()[identityKey(identity)];
}

/**
 * Stores the id of a multipart upload, so that the upload can resume if the same file is dropped again after a reload.
 */
export function rememberUpload(identity: FileIdentity, upload: RememberedUpload): void {
  const entries = [
    ...Object.entries(read()).filter(([known]) => known !== identityKey(identity)),
    [identityKey(identity), { ...upload, basePath }] as const,
  ];
  write(Object.fromEntries(entries.slice(-rememberedMax)));
}

export function forgetUpload(uploadId: string): void {
  write(Object.fromEntries(Object.entries(read()).filter(([, known]) => known.uploadId !== uploadId)));
}

/** Returns the ids of the interrupted uploads that have the same folder and name, whatever their size. */
export function recallNamesakes(identity: FileIdentity): readonly string[] {
  const place = placeKey(identity);
  return Object.entries(read()).flatMap(([known, { uploadId }]) => (known.startsWith(place) ? uploadId : []));
}

/** Forgets all uploads to this server, because their keys contain the names of files. */
export function forgetUploadsFromHere(): void {
  write(Object.fromEntries(Object.entries(read()).filter(([, upload]) => !isFromHere(upload))));
}

function identityKey(identity: FileIdentity): string {
  return `${placeKey(identity)}${identity.file.size}`;
}

/** The double slash ends the name, because a path has no empty parts. */
function placeKey({ parentId, path, file }: FileIdentity): string {
  return `${parentId}/${join(path, file.name)}//`;
}

function read(): Record<string, RememberedUpload> {
  const stored = parseObject(tryStorage(() => localStorage.getItem(key)) ?? "") ?? {};
  return Object.fromEntries(
    Object.entries(stored).filter((pair): pair is [string, RememberedUpload] => pair[1] instanceof Object),
  );
}

/** Saves the uploads. If `localStorage` is full or blocked, uploads still work but cannot resume after a reload. */
function write(known: Readonly<Record<string, RememberedUpload>>): void {
  tryStorage(() => localStorage.setItem(key, JSON.stringify(known)));
}
