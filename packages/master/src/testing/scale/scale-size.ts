import { mix } from "@holdfast/domain/cluster";

export interface ScaleSize {
  readonly nodeCount: number;
  readonly chunkCount: number;
  /** Chunks per file; the last file may have fewer. */
  readonly chunksPerFile: number;
  readonly zoneCount: number;
}

/** Size of every chunk. */
export const scaleChunkBytes = 4 << 20;
/** Capacity of every node. With ten million chunks, a thousand nodes are about half full. */
export const scaleCapacityBytes = 2 ** 38;
/** Files per folder. */
export const scaleFolderFiles = 1000;

/** The uuid of a simulated node: its id with leading zeros. */
export function scaleNodeUuid(nodeId: number): string {
  return `${nodeId}`.padStart(32, "0");
}

/** The zone of a simulated node. */
export function scaleZone(nodeId: number, zoneCount: number): string {
  return `zone-${nodeId % zoneCount}`;
}

/** Pseudo-random bytes in place of a hash. Like a real hash, they can't be compressed. */
export function scaleSha256(chunkId: number): Uint8Array {
  const words = new Uint32Array(8);
  for (let at = 0; at < words.length; at++) words[at] = mix(chunkId, 1000 + at);
  return new Uint8Array(words.buffer);
}
