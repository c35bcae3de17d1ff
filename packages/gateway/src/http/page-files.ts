import { readdir, stat } from "node:fs/promises";
import { join, relative } from "node:path";
import { ignoreMissingFile } from "@holdfast/base";
import { contentTypeOf } from "./content-type.ts";

/** A file of the built page. */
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
 * Paths on disk by URL path ("/assets/app-1a2b3c4d.js"). Only files in this map are served, so a path cannot leave the
 * folder.
 */
export type PageFiles = ReadonlyMap<string, string>;

const filesMax = 5000;
const suffixes = { br: ".br", gzip: ".gz" } as const;

/** Lists the files of the built page; empty if the folder does not exist yet. */
export async function listPageFiles(directory: string): Promise<PageFiles> {
  const found = (await readdir(directory, { recursive: true, withFileTypes: true }).catch(ignoreMissingFile)) ?? [];
  const diskPaths = found.filter((item) => item.isFile()).map((item) => join(item.parentPath, item.name));
  return new Map(
    diskPaths
      .slice(0, filesMax)
      .map((diskPath) => [`/${relative(directory, diskPath).replaceAll("\\", "/")}`, diskPath]),
  );
}

/**
 * Looks up a URL path. Returns undefined if the file is not listed, is gone, or is the compressed version of another.
 */
export async function findPageFile(files: PageFiles, path: string): Promise<PageFile | undefined> {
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
