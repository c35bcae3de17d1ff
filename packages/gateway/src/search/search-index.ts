import type { ClientId } from "@holdfast/base";
import type { ExcerptPart } from "./core/excerpt.ts";
import type { Phrase } from "./core/query.ts";
import type { Hit, HitsRequest } from "./core/ranking.ts";

/** A full index takes files again below this share of its limit. */
export const resumeShare = 0.9;

/** A version of a file. */
export type Version = Pick<Hit, "entryId" | "versionId">;

/** A file that may have text. */
export interface IndexedFile extends Version {
  /** Of its name. It can decide how the file is read. */
  readonly extension: string;
  /** Empty if unknown. */
  readonly sha256: Uint8Array;
  /** The first. */
  readonly step: Step;
}

/**
 * What is still to do with a file: read its text; read it apart from the others, because it is slow; later recognise the
 * text of its scans; or, after a failure, try once more.
 */
export type Step = "text" | "slow" | "scan" | "retry";

/** A file whose step is due. */
export interface DueFile extends Version {
  /** A file of the same owner with the same content has been read. */
  readonly hasTwin: boolean;
}

/** What came of a step. */
export interface Reading extends Version {
  /** Undefined = it stays as it is. */
  readonly text?: string | undefined;
  /** The text is added to what the file has. */
  readonly isAdded?: boolean;
  /** Its owner can't open it: it was deleted, or is below a delete marker. It is removed. */
  readonly isGone?: boolean;
  /** Undefined = nothing is left to do. */
  readonly next?: { readonly step: Step; readonly dueAtMs: number } | undefined;
}

/** The work that is left in an owner's index. */
export interface Backlog {
  /** When each step that some file has is due first, in ms since 1970. */
  readonly dueAtMs: Partial<Readonly<Record<Step, number>>>;
  /** Words of files or versions that were removed are still on the disk. */
  readonly needsErasing: boolean;
}

/** Where the scrub of an index continues: at a token of a file's text. */
export interface ScrubPosition {
  readonly entryId: number;
  readonly tokenOffset: number;
}

/** The questions to one owner's index. */
export interface IndexQueries {
  hits(request: HitsRequest): Hit[];
  /** One for each file; empty unless this version is indexed and has all phrases. Of a hit, the latter is known. */
  excerpts(request: {
    readonly phrases: readonly Phrase[];
    readonly files: readonly (Version & { readonly isHit?: boolean })[];
  }): ExcerptPart[][];
  /** Files by rising id: all, or those that wait for a step. */
  files(request: { readonly afterEntryId: number; readonly limit: number; readonly step?: Step }): Version[];
  /** The files for which a step is due, the newest first. */
  due(request: { readonly step: Step; readonly nowMs: number; readonly limit: number }): DueFile[];
  /** The text of a file's twin; undefined if it has none any more. */
  twinText(entryId: number): string | undefined;
  /**
   * Verifies a part of the index, and fails if it is damaged. A scrub begins without a position, and is complete when none
   * is returned. The index may change between the calls.
   */
  scrubSome(position: ScrubPosition | undefined): ScrubPosition | undefined;
}

/** The changes of one owner's index. Each is atomic. */
export interface IndexChanges {
  /** Files that are new or have changed lose their text, and wait to be read. */
  note(files: readonly IndexedFile[]): void;
  /** Ignores those of files that were removed or have changed meanwhile. */
  store(readings: readonly Reading[]): void;
  /** Removes files by id. Their words stay on the disk until `SearchIndex.erase`. */
  remove(entryIds: readonly number[]): void;
}

/** What a search index tells its user. */
export interface IndexListener {
  /** After each change of an owner's index. */
  onBacklog(ownerId: number, backlog: Backlog): void;
  /** An owner's index was damaged, had vanished, or had to make room. It is empty now. */
  onLost(ownerId: number): void;
}

/** Port for the text of files, apart for each owner. Errors of every call: unavailable. */
export interface SearchIndex {
  /** Call it first. Deletes what was indexed for another cluster or by another recipe. */
  open(clusterId: string, listener: IndexListener): Promise<void>;
  /** The owners who have an index. Only these may be asked. */
  ownerIds(): ReadonlySet<number>;
  /** On the disk; 0 if the owner has no index. */
  sizeBytesOf(ownerId: number): number;
  /** Clients take turns. */
  ask<N extends keyof IndexQueries>(
    client: ClientId,
    ownerId: number,
    name: N,
    request: Parameters<IndexQueries[N]>[0],
  ): Promise<ReturnType<IndexQueries[N]>>;
  change<N extends keyof IndexChanges>(
    ownerId: number,
    name: N,
    request: Parameters<IndexChanges[N]>[0],
  ): Promise<void>;
  /** Overwrites the words of what was removed. It rewrites the owner's index, and deletes it if it is empty. */
  erase(ownerId: number): Promise<void>;
  /**
   * Returns the size in bytes up to which the index of one owner may grow. It is Infinity while there is room, an equal share
   * when the index is full, and 0 when the disk is. If the index is far too large, its largest parts are deleted.
   */
  checkRoom(): Promise<number>;
  stop(): Promise<void>;
}
