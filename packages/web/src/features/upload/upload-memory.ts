import { parseObject } from "@holdfast/base";
import { tryStorage } from "../../lib/browser-storage.ts";

const key = "holdfast.uploads";
const rememberedMax = 200;

/** Identifies a file without reading it. */
export interface FileIdentity {
  readonly parentId: number;
  readonly path: string;
  readonly file: File;
}

/** Returns the id of an interrupted upload of the same file to the same folder. */
export function recallUpload(identity: FileIdentity): string | undefined {
  return read()[identityKey(identity)];
}

/**
 * Stores the id of a multipart upload, so that the upload can resume if the same file is dropped again after a reload.
 */
export function rememberUpload(identity: FileIdentity, uploadId: string): void {
  const entries = [
    ...Object.entries(read()).filter(([known]) => known !== identityKey(identity)),
    [identityKey(identity), uploadId] as const,
  ];
  write(Object.fromEntries(entries.slice(-rememberedMax)));
}

export function forgetUpload(uploadId: string): void {
  write(Object.fromEntries(Object.entries(read()).filter(([, known]) => known !== uploadId)));
}

function identityKey({ parentId, path, file }: FileIdentity): string {
  return `${parentId}|${path}|${file.name}|${file.size}|${file.lastModified}`;
}

function read(): Record<string, string> {
  const stored = parseObject(tryStorage(() => localStorage.getItem(key)) ?? "") ?? {};
  return Object.fromEntries(
    Object.entries(stored).filter((pair): pair is [string, string] => typeof pair[1] === "string"),
  );
}

/** Saves the upload ids. If `localStorage` is full or blocked, uploads still work but cannot resume after a reload. */
function write(known: Readonly<Record<string, string>>): void {
  tryStorage(() => localStorage.setItem(key, JSON.stringify(known)));
}
