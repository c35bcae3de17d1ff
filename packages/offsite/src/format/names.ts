/** The names of a repository's files. Files with other names are ignored, and are never deleted. */
import { toHex } from "@holdfast/base";
import type { Random } from "@holdfast/runtime";

/** Each pattern captures the id of the object, snapshot or recipient that a file belongs to. */
const patterns = {
  keys: /^keys\/(?<id>[\da-f]{32})-[\da-f]{32}\.age$/,
  objects: /^objects\/(?<folder>[\da-f]{2})\/(?<id>\k<folder>[\da-f]{30})$/,
  snapshots: /^snapshots\/(?<id>[\da-f]{32})$/,
  parts: /^parts\/(?<id>[\da-f]{32})-(?:metadata|chunks)-\d+$/,
  runs: /^runs\/(?<id>[\da-f]{32})-[\da-f]{32}-\d+$/,
  deletions: /^deletions\/(?<id>[\da-f]{32})$/,
  damage: /^damage\/(?<id>[\da-f]{32})-[\da-f]{32}$/,
} as const;

export type Folder = keyof typeof patterns;

/** The two streams of a snapshot, which are stored in numbered parts. */
export type PartKind = "metadata" | "chunks";

/** Returns the id in a file's name, or undefined if the file does not belong to the format. */
export function idOfName(folder: Folder, name: string): string | undefined {
  return patterns[folder].exec(name)?.groups?.["id"];
}

/** Returns 128 random bits as hexadecimal digits. */
export function randomId(random: Random): string {
  return toHex(random.bytes(16));
}

/** Objects are spread over 256 folders, because some file systems limit the size of a folder. */
export function objectName(objectId: string): string {
  return `objects/${objectId.slice(0, 2)}/${objectId}`;
}

/** Returns the name of the file that describes a snapshot and makes it visible. */
export function snapshotName(snapshotId: string): string {
  return `snapshots/${snapshotId}`;
}

/** Parts are numbered from 0. */
export function partName(snapshotId: string, kind: PartKind, number: number): string {
  return `parts/${snapshotId}-${kind}-${number}`;
}
