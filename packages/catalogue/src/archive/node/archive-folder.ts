/** Reads the folder of a log archive (docs/reference/formats/log-archive.md). */
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { ignoreSystemError, ignoringCodes, nodeFolderNames, parseChecksummed } from "@holdfast/base";
import type { ArchivePosition } from "@holdfast/proto/machines/v1/archive";
import type { PlainOf } from "@holdfast/proto/plain";
import { segmentsIn, type Segment } from "../segment.ts";

/** The content of `position.json`. */
export type ArchiveEnd = PlainOf<ArchivePosition>;

/** A base or a log file. `index` is the last entry in a base, or the end of the archive when a log file was created. */
interface ArchivePart {
  readonly path: string;
  readonly epoch: number;
  readonly index: number;
}

/** The folder of a metadata backup in an archive. See `FetchBaseResponse`. */
export interface ArchiveBase extends ArchivePart {
  readonly madeAtMs: number;
  readonly headerId: string;
}

/** One machine's archive of one epoch. Its bases and log files are listed oldest first. */
export interface Archive {
  readonly path: string;
  /** Whether the machine has begun another archive since. */
  readonly isSetAside: boolean;
  readonly bases: readonly ArchiveBase[];
  readonly logs: readonly ArchivePart[];
  /** Undefined if `position.json` is missing or damaged. */
  readonly end: ArchiveEnd | undefined;
  /** The last entry that the archive is known to have reached, even without `end`. Undefined if it is empty. */
  readonly reached: Pick<ArchiveEnd, "epoch" | "index"> | undefined;
}

/** Returns the name of a base's folder. */
export function baseName({ epoch, index, madeAtMs, headerId }: Omit<ArchiveBase, "path">): string {
  return `base-${epoch}-${index}-${madeAtMs}-${headerId}`;
}

/** Returns the name of a log file. */
export function logName({ epoch, index }: Omit<ArchivePart, "path">): string {
  return `log-${epoch}-${index}`;
}

/** Lists an archive without verifying it. A missing folder is an empty archive. Throws if the folder is unreadable. */
export async function readArchive(folder: string): Promise<Archive> {
  const parts = (await namesIn(folder))
    .filter((name) => /^(log-\d+-\d+|base-\d+-\d+-\d+-\w+)$/.test(name))
    .map((name) => {
      const [kind, epoch, index, madeAtMs = 0, headerId = ""] = name.split("-");
      const numbers = { epoch: Number(epoch), index: Number(index), madeAtMs: Number(madeAtMs) };
      return { kind, path: path.join(folder, name), headerId, ...numbers };
    })
    .sort((one, other) => one.index - other.index || one.madeAtMs - other.madeAtMs);
  const end = await readPosition<ArchiveEnd>(folder, ["epoch", "index", "accessIndex", "versionId", "atMs"]);
  return {
    path: folder,
    isSetAside: path.basename(folder).startsWith(nodeFolderNames.earlierArchivePrefix),
    bases: parts.filter(({ kind }) => kind === "base"),
    logs: parts.filter(({ kind }) => kind === "log"),
    end,
    reached: end ?? parts.at(-1),
  };
}

/** Lists the archives that are not empty in a data folder, a node's folder or an archive's own folder. */
export async function findArchives(folder: string): Promise<readonly Archive[]> {
  const folders = [folder];
  for (const node of [folder, path.join(folder, "node-1")])
    for (const name of await namesIn(node))
      if (name === nodeFolderNames.archive || name.startsWith(nodeFolderNames.earlierArchivePrefix))
        folders.push(path.join(node, name));
  return (await Promise.all(folders.map(readArchive))).filter(({ reached }) => reached !== undefined);
}

/**
 * Yields the intact segments in the order in which they were written, and skips the log files that end before
 * `fromIndex`. An unreadable file has no intact segments.
 */
export async function* readSegments({ logs }: Archive, fromIndex: number): AsyncGenerator<Segment> {
  for (const [position, log] of logs.entries())
    if ((logs[position + 1]?.index ?? Infinity) >= fromIndex)
      yield* segmentsIn((await readFile(log.path).catch(ignoreSystemError)) ?? new Uint8Array());
}

/** The end of the recovery records that builds up to b56f2c7a kept instead of an archive. */
export type RecordsPosition = Readonly<Record<"idFloor" | "versionId" | "changeNumber", number>>;

/** Returns the end of the recovery records in a folder, or undefined if it is unknown. */
export function readRecordsPosition(folder: string): Promise<RecordsPosition | undefined> {
  return readPosition<RecordsPosition>(folder, ["idFloor", "versionId", "changeNumber"]);
}

async function readPosition<T>(folder: string, counts: readonly (keyof T & string)[]): Promise<T | undefined> {
  const text = await readFile(path.join(folder, nodeFolderNames.archivePosition), "utf8").catch(ignoreSystemError);
  const fields = parseChecksummed(text ?? "");
  return counts.every((name) => Number.isSafeInteger(fields?.[name])) ? (fields as T) : undefined;
}

async function namesIn(folder: string): Promise<readonly string[]> {
  return (await readdir(folder).catch(ignoringCodes("ENOENT", "ENOTDIR"))) ?? [];
}
