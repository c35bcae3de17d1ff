import { generationMax } from "@holdfast/base";
import { chunkFileSizeBytes, chunkLengthFromFileSize } from "./chunk-file.ts";
import type { ChunkKey, HeldChunk } from "./chunk-store.ts";

/** This many consecutive chunk ids share a folder. */
export const idsPerFolder = 256;
/** Chunk ids that differ by a multiple of this number also share a folder. */
export const folderCycleIds = 2 ** 24;

/** Returns the id of a chunk's folder, which is the lowest chunk id that belongs in that folder. */
export function folderIdOf(chunkId: number): number {
  return (chunkId % folderCycleIds) - (chunkId % idsPerFolder);
}

/** Folders and file names below a data directory (docs/reference/formats/chunk-file.md). */
export class ChunkPaths {
  readonly chunks: string;
  readonly temporary: string;
  readonly prepared: string;
  readonly trash: string;
  readonly quarantine: string;
  readonly #hasLegacyName: (key: ChunkKey) => boolean;

  /** `hasLegacyName` identifies the files of earlier versions that have not been renamed yet. */
  constructor(dataDirectory: string, hasLegacyName: (key: ChunkKey) => boolean = () => false) {
    this.#hasLegacyName = hasLegacyName;
    this.chunks = `${dataDirectory}/chunks`;
    this.temporary = `${dataDirectory}/tmp`;
    this.prepared = `${dataDirectory}/prepared`;
    this.trash = `${dataDirectory}/trash`;
    this.quarantine = `${dataDirectory}/quarantine`;
  }

  /** The parent of `folder(chunkId)`. */
  upperFolder(chunkId: number): string {
    return `${this.chunks}/${hexByte(Math.floor(chunkId / 65_536))}`;
  }

  /**
   * Returns the folder for a chunk's file. The folder is named after the id's second-lowest byte, and its parent folder
   * after the third-lowest byte.
   */
  folder(chunkId: number): string {
    return `${this.upperFolder(chunkId)}/${hexByte(Math.floor(chunkId / idsPerFolder))}`;
  }

  fileName(chunk: HeldChunk): string {
    return this.#hasLegacyName(chunk) ? chunkFileName(chunk) : nameWithLength(chunk);
  }

  file(chunk: HeldChunk): string {
    return `${this.folder(chunk.chunkId)}/${this.fileName(chunk)}`;
  }

  /** Returns a replica's current path and its legacy path, for callers that have not loaded the inventory. */
  possibleFiles(chunk: HeldChunk): readonly [current: string, legacy: string] {
    const folder = this.folder(chunk.chunkId);
    return [`${folder}/${nameWithLength(chunk)}`, `${folder}/${chunkFileName(chunk)}`];
  }
}

/** What a file's name says about its replica. A legacy name has no length. */
export interface NamedReplica extends ChunkKey {
  readonly lengthBytes: number | undefined;
}

function nameWithLength(chunk: HeldChunk): string {
  return `${chunkFileName(chunk)}.${chunk.lengthBytes}`;
}

/**
 * Returns the part of a file name that identifies a replica: the hexadecimal chunk id, a dot and the generation. In
 * earlier versions, this was the whole name (the legacy name).
 */
export function chunkFileName(key: ChunkKey): string {
  return `${key.chunkId.toString(16).padStart(16, "0")}.${key.generation}`;
}

/** Inverse of `ChunkPaths.fileName`; undefined if the name has another form. */
export function chunkKeyFromFileName(name: string): NamedReplica | undefined {
  const match = /^([0-9a-f]{16})\.([1-9][0-9]{0,7})(?:\.([1-9][0-9]{0,7}))?$/.exec(name);
  if (match === null) return undefined;
  const chunkId = Number.parseInt(match[1] ?? "", 16);
  const generation = Number.parseInt(match[2] ?? "", 10);
  if (!Number.isSafeInteger(chunkId) || chunkId === 0 || generation > generationMax) return undefined;
  const lengthBytes = match[3] === undefined ? undefined : Number(match[3]);
  const isPossible =
    lengthBytes === undefined || chunkLengthFromFileSize(chunkFileSizeBytes(lengthBytes)) !== undefined;
  return isPossible ? { chunkId, generation, lengthBytes } : undefined;
}

/**
 * Returns the name of a replica's file in the trash. The name records when the replica was trimmed, and in which Raft
 * term.
 */
export function trashName(chunk: HeldChunk, trim: { readonly term: number; readonly trashedAtMs: number }): string {
  return `${trim.trashedAtMs}-${trim.term}-${nameWithLength(chunk)}`;
}

/** Inverse of `trashName`. Undefined for other names, including those of releases before 0.2. */
export function parseTrashName(name: string): { readonly trashedAtMs: number; readonly key: NamedReplica } | undefined {
  const [, trashedAtMs, fileName = ""] = /^(\d{1,15})-\d+-(.+)$/.exec(name) ?? [];
  const key = chunkKeyFromFileName(fileName);
  return key === undefined ? undefined : { trashedAtMs: Number(trashedAtMs), key };
}

/** Whether a name in `tmp` or `prepared` is the node's own. Some NAS systems add a folder to every folder. */
export function isTemporaryName(name: string): boolean {
  return /^[0-9a-f]+$/.test(name);
}

function hexByte(value: number): string {
  return (value % 256).toString(16).padStart(2, "0");
}
