import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { headOf, sha256Of } from "../workload/contents.ts";
import { parseChunkFile } from "./chunk-file-parser.ts";
import { parseStripeIndex, type ParsedIndex } from "./stripe-parser.ts";

export interface FoundReplica {
  readonly node: string;
  readonly chunkId: string;
  readonly generation: number;
  readonly sizeBytes: number;
  readonly path: string;
}

/** A file under `chunks/` that is not a valid replica. */
export interface BadReplica {
  readonly node: string;
  readonly file: string;
  readonly fault: string;
}

export interface DiskSurvey {
  /** Valid replicas, indexed by the SHA-256 of their data. A pack is also indexed by the hash of each file in it. */
  readonly replicas: ReadonlyMap<string, readonly FoundReplica[]>;
  /** The index of each stripe that has a valid parity chunk, by the id of its first parity chunk. */
  readonly indexes: ReadonlyMap<string, ParsedIndex>;
  readonly bad: readonly BadReplica[];
  readonly fileCount: number;
  readonly checkedBytes: number;
  readonly quarantinedCount: number;
}

/** The data directory of a chunkserver. */
export interface NodeDirectory {
  readonly node: string;
  readonly path: string;
}

/**
 * Reads and verifies the chunk files on all nodes, and ignores files that are deleted during the scan. `sizesByHead`
 * gives the size of every file that may be in a pack, keyed by `headOf`.
 */
export async function surveyDisks(
  nodes: readonly NodeDirectory[],
  clusterId: string,
  sizesByHead: ReadonlyMap<string, number> = new Map(),
): Promise<DiskSurvey> {
  const packedHashes = createPackSearch(sizesByHead);
  const replicas = new Map<string, FoundReplica[]>();
  const indexes = new Map<string, ParsedIndex>();
  const bad: BadReplica[] = [];
  let [fileCount, checkedBytes, quarantinedCount] = [0, 0, 0];
  for (const node of nodes) {
    quarantinedCount += (await listFolder(path.join(node.path, "quarantine"))).length;
    for (const file of await listChunkFiles(node.path)) {
      const filePath = path.join(node.path, "chunks", file);
      const bytes = await readFile(filePath).catch(() => undefined);
      if (bytes === undefined) continue;
      fileCount += 1;
      checkedBytes += bytes.length;
      const parsed = parseChunkFile(bytes);
      const fault = typeof parsed === "string" ? parsed : misplacement(file, parsed, clusterId);
      if (typeof parsed === "string" || fault !== undefined) {
        bad.push({ node: node.node, file, fault: fault ?? "" });
        continue;
      }
      const { chunkId, generation, sha256, lengthBytes } = parsed;
      const replica = { node: node.node, chunkId, generation, sizeBytes: lengthBytes, path: filePath };
      const index = parseStripeIndex(chunkId, bytes.subarray(0, lengthBytes));
      if (index !== undefined) indexes.set(index.parityIds[0] ?? "", index);
      for (const hash of [sha256, ...packedHashes(bytes.subarray(0, lengthBytes))])
        replicas.set(hash, [...(replicas.get(hash) ?? []), replica]);
    }
  }
  return { replicas, indexes, bad, fileCount, checkedBytes, quarantinedCount };
}

/** A pack may also contain small files that the workload did not write. The search skips at most this many bytes. */
const foreignBytesMax = 65_536;

/** Returns a function that yields the SHA-256 of each known file in a pack, or nothing if the chunk is not a pack. */
function createPackSearch(sizesByHead: ReadonlyMap<string, number>) {
  const prefixes = new Set([...sizesByHead.keys()].map((head) => Number.parseInt(head.slice(0, 6), 16)));
  return function* (data: Buffer): Generator<string> {
    for (let at = 0, skippedBytes = 0; at + 3 <= data.length && skippedBytes <= foreignBytesMax;) {
      const sizeBytes = prefixes.has(data.readUIntBE(at, 3)) ? sizesByHead.get(headOf(data.subarray(at))) : undefined;
      if (sizeBytes === undefined) skippedBytes++;
      else if (at + sizeBytes > data.length || sizeBytes === data.length) return;
      else yield sha256Of(data.subarray(at, at + sizeBytes));
      at += sizeBytes ?? 1;
    }
  };
}

/** Returns paths relative to `chunks/`, such as "1a/2b/00000000001a2b03.1.4096", sorted by name. */
export async function listChunkFiles(nodePath: string): Promise<readonly string[]> {
  const found: string[] = [];
  for (const first of await listFolder(path.join(nodePath, "chunks"))) {
    for (const second of await listFolder(path.join(nodePath, "chunks", first))) {
      for (const name of await listFolder(path.join(nodePath, "chunks", first, second)))
        found.push(`${first}/${second}/${name}`);
    }
  }
  return found;
}

function misplacement(
  file: string,
  chunk: {
    readonly chunkId: string;
    readonly generation: number;
    readonly lengthBytes: number;
    readonly clusterId: string;
  },
  clusterId: string,
): string | undefined {
  const wanted = `${chunk.chunkId.slice(10, 12)}/${chunk.chunkId.slice(12, 14)}/${chunk.chunkId}.${chunk.generation}`;
  // Earlier versions, which the upgrade tests run, left the length out.
  if (file !== wanted && file !== `${wanted}.${chunk.lengthBytes}`) return `belongs to ${wanted}.${chunk.lengthBytes}`;
  return chunk.clusterId === clusterId ? undefined : `belongs to cluster ${chunk.clusterId}`;
}

async function listFolder(folder: string): Promise<readonly string[]> {
  const names = await readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT" || error.code === "ENOTDIR") return [];
    throw error;
  });
  return names.sort((left, right) => (left < right ? -1 : 1));
}
