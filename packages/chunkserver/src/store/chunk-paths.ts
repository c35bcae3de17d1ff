import { generationMax } from "@holdfast/base";
import type { ChunkKey } from "./chunk-store.ts";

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

  constructor(dataDirectory: string) {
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

  file(key: ChunkKey): string {
    return `${this.folder(key.chunkId)}/${chunkFileName(key)}`;
  }
}

/** Returns the file name of a replica, which consists of the hexadecimal chunk id, a dot and the generation. */
export function chunkFileName(key: ChunkKey): string {
  return `${key.chunkId.toString(16).padStart(16, "0")}.${key.generation}`;
}

/** Inverse of `chunkFileName`; undefined if the name has another form. */
export function chunkKeyFromFileName(name: string): ChunkKey | undefined {
  const match = /^([0-9a-f]{16})\.([1-9][0-9]{0,7})$/.exec(name);
  if (match === null) return undefined;
  const chunkId = Number.parseInt(match[1] ?? "", 16);
  const generation = Number.parseInt(match[2] ?? "", 10);
  if (!Number.isSafeInteger(chunkId) || chunkId === 0 || generation > generationMax) return undefined;
  return { chunkId, generation };
}

/**
 * Returns the name of a replica's file in the trash. The name records when the replica was trimmed, and in which Raft
 * term.
 */
export function trashName(key: ChunkKey, trim: { readonly term: number; readonly trashedAtMs: number }): string {
  return `${trim.trashedAtMs}-${trim.term}-${chunkFileName(key)}`;
}

/** Inverse of `trashName`. Undefined for other names, including those of releases before 0.2. */
export function parseTrashName(name: string): { readonly trashedAtMs: number; readonly key: ChunkKey } | undefined {
  const [, trashedAtMs, fileName = ""] = /^(\d{1,15})-\d+-(.+)$/.exec(name) ?? [];
  const key = chunkKeyFromFileName(fileName);
  return key === undefined ? undefined : { trashedAtMs: Number(trashedAtMs), key };
}

function hexByte(value: number): string {
  return (value % 256).toString(16).padStart(2, "0");
}
