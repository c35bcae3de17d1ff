import { readdir, stat } from "node:fs/promises";
import { join, relative } from "node:path";
import { ignoreMissingFile } from "@holdfast/base";
import { languages, type Language } from "@holdfast/i18n";
import { contentTypeOf } from "./headers/content-type.ts";

/** A file of the built web app. */
export interface PageFile {
  readonly diskPath: string;
  readonly sizeBytes: number;
  readonly contentType: string;
  readonly tag: string;
  /** The name contains a hash of the content, so the file never changes. */
  readonly isHashed: boolean;
  /** Compressed versions of the file, best first. */
  readonly encodings: readonly {
    readonly encoding: "br" | "gzip";
    readonly diskPath: string;
    readonly sizeBytes: number;
  }[];
}

/**
 * Maps URL paths, such as "/assets/app-1a2b3c4d.js", to paths on disk. Only files in this map are served, so a request
 * cannot reach files outside the folder.
 */
export type PageFiles = ReadonlyMap<string, string>;

const filesMax = 5000;
const languageFolder = new RegExp(`^/assets/(${languages.join("|")})/`);
const suffixes = { br: ".br", gzip: ".gz" } as const;

/** Lists the files of the built web app. The result is empty if the folder does not exist yet. */
export async function listPageFiles(directory: string): Promise<PageFiles> {
  const found = (await readdir(directory, { recursive: true, withFileTypes: true }).catch(ignoreMissingFile)) ?? [];
  const diskPaths = found.filter((item) => item.isFile()).map((item) => join(item.parentPath, item.name));
  return new Map(
    diskPaths
      .slice(0, filesMax)
      .map((diskPath) => [`/${relative(directory, diskPath).replaceAll("\\", "/")}`, diskPath]),
  );
}

/** Looks up the translation of an HTML file, such as "/index.de.html". The English file is the fallback. */
export async function findTranslatedHtml(
  files: PageFiles,
  path: string,
  language: Language,
): Promise<PageFile | undefined> {
  return (await findPageFile(files, path.replace(/html$/, `${language}.html`))) ?? findPageFile(files, path);
}

/**
 * Looks up the file for a URL path. Returns undefined if the file is not listed, no longer exists, or is a compressed
 * version of another file. A language folder such as "/assets/de/" holds only the files that contain messages, so
 * requests for any other file in that folder are served from "/assets/".
 */
export async function findPageFile(files: PageFiles, requestedPath: string): Promise<PageFile | undefined> {
  const path = files.has(requestedPath) ? requestedPath : requestedPath.replace(languageFolder, "/assets/");
  const diskPath = files.get(path);
  const isCompressed = Object.values(suffixes).some(
    (end) => path.endsWith(end) && files.has(path.slice(0, -end.length)),
  );
  if (diskPath === undefined || isCompressed) return undefined;
  const compressedAs = async (encoding: keyof typeof suffixes) => {
    const compressedPath = files.get(path + suffixes[encoding]);
    if (compressedPath === undefined) return [];
    const compressed = await stat(compressedPath).catch(ignoreMissingFile);
    return compressed === undefined ? [] : [{ encoding, diskPath: compressedPath, sizeBytes: compressed.size }];
  };
  const [plain, ...encodings] = await Promise.all([
    stat(diskPath).catch(ignoreMissingFile),
    compressedAs("br"),
    compressedAs("gzip"),
  ]);
  if (plain === undefined) return undefined;
  return {
    diskPath,
    sizeBytes: plain.size,
    contentType: contentTypeOf(path),
    tag: `"${plain.size.toString(36)}-${Math.floor(plain.mtimeMs).toString(36)}"`,
    isHashed: path.startsWith("/assets/"),
    encodings: encodings.flat(),
  };
}
