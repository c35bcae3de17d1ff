import { crc32 } from "node:zlib";
import { assert, equalBytes } from "@holdfast/base";
import { chainBytes } from "./record.ts";

/** Size of a segment's header: one disk sector. Format: docs/reference/formats/raft-log.md. */
export const segmentHeaderBytes = 512;
/** Size of the random id of a log folder. */
export const incarnationBytes = 16;
/** Maximum length of a cluster id in bytes of UTF-8. */
export const clusterIdBytesMax = 255;

/** "HFRAFTLG" as two little-endian numbers. */
const magicLow = 0x41524648;
const magicHigh = 0x474c5446;
const formatVersion = 1;
const offsets = {
  version: 8,
  peer: 12,
  sequence: 16,
  nextIndex: 24,
  incarnation: 32,
  chain: 48,
  clusterLength: 64,
  cluster: 65,
  crc: 508,
};

/**
 * Identifies the owner of a log folder. The incarnation is chosen at random when the folder is created, so that a
 * deleted and recreated folder can be recognised.
 */
export interface LogIdentity {
  readonly clusterId: string;
  readonly peer: number;
  readonly incarnation: Uint8Array;
}

/** The content of a segment's header. */
export interface SegmentHeader {
  readonly identity: LogIdentity;
  /** 1 for the first segment of a folder, then consecutive. */
  readonly sequence: number;
  /** Index of the next new entry when the segment was created. */
  readonly nextIndex: number;
  /** Chain value of the previous segment's last record; zeros for the first segment. */
  readonly previousChain: Uint8Array;
}

/** Encodes a header. */
export function encodeSegmentHeader(header: SegmentHeader): Uint8Array {
  const cluster = new TextEncoder().encode(header.identity.clusterId);
  assert(cluster.length <= clusterIdBytesMax, "a cluster id is within its limit");
  assert(header.identity.incarnation.length === incarnationBytes, "an incarnation has 16 bytes");
  assert(header.previousChain.length === chainBytes, "a chain value has 16 bytes");
  const bytes = new Uint8Array(segmentHeaderBytes);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, magicLow, true);
  view.setUint32(4, magicHigh, true);
  view.setUint32(offsets.version, formatVersion, true);
  view.setUint32(offsets.peer, header.identity.peer, true);
  view.setBigUint64(offsets.sequence, BigInt(header.sequence), true);
  view.setBigUint64(offsets.nextIndex, BigInt(header.nextIndex), true);
  bytes.set(header.identity.incarnation, offsets.incarnation);
  bytes.set(header.previousChain, offsets.chain);
  bytes[offsets.clusterLength] = cluster.length;
  bytes.set(cluster, offsets.cluster);
  view.setUint32(offsets.crc, crc32(bytes.subarray(0, offsets.crc)), true);
  return bytes;
}

/** Whether `bytes` begin with a valid header of a newer format. */
export function isNewerSegmentHeader(bytes: Uint8Array): boolean {
  return (versionOf(bytes) ?? 0) > formatVersion;
}

/** The format version of a header with a correct checksum; otherwise undefined. */
function versionOf(bytes: Uint8Array): number | undefined {
  if (bytes.length < segmentHeaderBytes) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, segmentHeaderBytes);
  if (view.getUint32(0, true) !== magicLow || view.getUint32(4, true) !== magicHigh) return undefined;
  if (view.getUint32(offsets.crc, true) !== crc32(bytes.subarray(0, offsets.crc))) return undefined;
  return view.getUint32(offsets.version, true);
}

/** Decodes the header at the start of `bytes`. Undefined when it is invalid or has another format version. */
export function decodeSegmentHeader(bytes: Uint8Array): SegmentHeader | undefined {
  if (versionOf(bytes) !== formatVersion) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, segmentHeaderBytes);
  const clusterLength = bytes[offsets.clusterLength] ?? 0;
  const cluster = bytes.subarray(offsets.cluster, offsets.cluster + clusterLength);
  return {
    identity: {
      clusterId: new TextDecoder().decode(cluster),
      peer: view.getUint32(offsets.peer, true),
      incarnation: Uint8Array.from(bytes.subarray(offsets.incarnation, offsets.incarnation + incarnationBytes)),
    },
    sequence: Number(view.getBigUint64(offsets.sequence, true)),
    nextIndex: Number(view.getBigUint64(offsets.nextIndex, true)),
    previousChain: Uint8Array.from(bytes.subarray(offsets.chain, offsets.chain + chainBytes)),
  };
}

/** Whether two logs belong to the same folder of the same peer and cluster. */
export function isSameIdentity(left: LogIdentity, right: LogIdentity): boolean {
  return (
    left.clusterId === right.clusterId && left.peer === right.peer && equalBytes(left.incarnation, right.incarnation)
  );
}
