import { assert, equalBytes, HoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { Disk } from "@holdfast/runtime";
import type { SnapshotMeta } from "../core/log/entries.ts";
import { decodeChange } from "./change-codec.ts";
import type { LogMap } from "./log-map.ts";
import type { LogBoot } from "./log-store.ts";
import { writtenByNewerVersion } from "./newer-version.ts";
import { chainBytes, placeOf, recordBytes, recordSalt, recordTypes } from "./record.ts";
import { Replay } from "./replay.ts";
import { isUnfinishedSegment, listSegments, segmentPath } from "./segment-files.ts";
import {
  decodeSegmentHeader,
  isNewerSegmentHeader,
  isSameIdentity,
  segmentHeaderBytes,
  type LogIdentity,
  type SegmentHeader,
} from "./segment-header.ts";
import { scanSegment, type ScannedRecord, type SegmentProblem } from "./segment-scan.ts";

/** The position for the next record. */
export interface LogEnd {
  readonly segment: number;
  readonly offset: number;
  readonly chain: Uint8Array;
  /** The last segment has no record yet. */
  readonly isSegmentEmpty: boolean;
}

/** The content found on disk. */
export interface RecoveredLog {
  readonly boot: LogBoot;
  readonly map: LogMap;
  readonly end: LogEnd;
  readonly segments: readonly number[];
  /** See `LogStore.intent`. */
  readonly intent: SnapshotMeta | undefined;
  /** See `LogStore.promises`. */
  readonly promises: Uint8Array | undefined;
  /** True if the node has already decided whether to found a group or join one. */
  readonly isDecided: boolean;
}

export interface RecoveryOptions {
  readonly disk: Disk;
  readonly logger: Logger;
  readonly directory: string;
  readonly identity: LogIdentity;
  readonly founding: SnapshotMeta;
  readonly windowBytesMax: number;
  /** Other members have the same log and can send missing entries again. Default false. */
  readonly isRepairable?: boolean;
}

/**
 * Reads all segments in order. An unfinished write at the end of the log is removed and logged. Other damage is
 * reported as missing entries, if other members can send those entries again and the surrounding records show how many
 * were lost. Otherwise the function throws `dataLoss` and changes nothing. It throws `invalidArgument` if the data is
 * intact but was written by a newer version of Holdfast.
 */
export async function recoverLog(options: RecoveryOptions): Promise<RecoveredLog> {
  const segments = await listFinishedSegments(options);
  const replay = new Replay(options.founding, options.windowBytesMax);
  let tail: SegmentTail | undefined;
  for (const [position, sequence] of segments.entries()) {
    const isLast = position === segments.length - 1;
    tail = await recoverSegment({ options, replay, sequence, isLast, before: tail });
  }
  if (tail === undefined) throw damaged(options.directory, "there is an identity but no segment");
  const boot = replay.finish();
  if (typeof boot === "string") throw damaged(options.directory, boot);
  const end = await settleTail(options, tail);
  if (boot.missing !== undefined) {
    const ranges = boot.missing.ranges.map(({ from, to }) => `${from}-${to}`).join();
    options.logger.error("raft.log_damaged", { directory: options.directory, missing: ranges });
  }
  const { map, intent, promises, isDecided } = replay;
  return { boot, map, end, segments, intent, promises, isDecided };
}

interface SegmentRecovery {
  readonly options: RecoveryOptions;
  readonly replay: Replay;
  readonly sequence: number;
  readonly isLast: boolean;
  readonly before: SegmentTail | undefined;
}

/** How the last segment ends. */
interface SegmentTail {
  readonly sequence: number;
  readonly path: string;
  readonly sizeBytes: number;
  readonly recordCount: number;
  readonly endOffset: number;
  readonly chain: Uint8Array | undefined;
  readonly problem: SegmentProblem | undefined;
  /**
   * The last bytes written, which no record confirms as synced. If the segment has no records, this is the whole
   * segment.
   */
  readonly unsynced: { readonly offset: number; readonly bytes: Uint8Array };
  /** A description of the damage at the end of the segment, if there is any. */
  readonly lost: string | undefined;
}

async function recoverSegment(recovery: SegmentRecovery): Promise<SegmentTail> {
  const { options, sequence, isLast, before } = recovery;
  const path = segmentPath(options.directory, sequence);
  const bytes = await options.disk.readFile(path);
  if (isNewerSegmentHeader(bytes)) throw writtenByNewerVersion(path, "a segment in a newer format");
  const { previousChain, damage } = beginSegment(recovery, path, decodeSegmentHeader(bytes));
  const salt = recordSalt(options.identity.incarnation);
  const scan = scanSegment(bytes, { sequence, previousChain, salt, isLast });
  let lost = before?.lost ?? damage;
  for (const record of scan.records) {
    if (record.damage !== undefined) lost ??= `${record.damage.reason} at byte ${record.damage.offset}`;
    const problem = replayRecord(recovery, record, lost);
    if (problem !== undefined)
      throw damaged(path, lost === undefined ? `${problem} at byte ${record.offset}` : problem);
    lost = undefined;
  }
  const { records, endOffset, chain, problem } = scan;
  if (problem?.kind === "corrupt") lost ??= `${problem.reason} at byte ${problem.offset}`;
  if (lost !== undefined && (isLast || !options.isRepairable)) throw damaged(path, lost);
  const offset = records.at(-1)?.header.syncedBytes ?? 0;
  const unsynced = { offset, bytes: bytes.subarray(offset, endOffset) };
  const recordCount = records.length;
  return { sequence, path, sizeBytes: bytes.length, recordCount, endOffset, chain, problem, unsynced, lost };
}

/** Applies one record. `lost` describes damage directly before it. Returns the reason if recovery cannot continue. */
function replayRecord(
  { options, replay, sequence }: SegmentRecovery,
  record: ScannedRecord,
  lost: string | undefined,
): string | undefined {
  const isKnown = record.header.type === recordTypes.change;
  // Copied, so that cached entries don't keep the whole segment in memory.
  const change = isKnown ? decodeChange(Uint8Array.from(record.body), record.header) : undefined;
  // The checksums match, so the record is not damaged but has a format that this version does not know.
  if (change === undefined) {
    const path = segmentPath(options.directory, sequence);
    throw writtenByNewerVersion(path, `a record of an unknown kind at byte ${record.offset}`);
  }
  if (lost !== undefined) {
    if (!options.isRepairable || record.header.place !== placeOf(sequence, record.offset)) return lost;
    options.logger.error("raft.log_record_damaged", { segment: sequence, before: record.offset, reason: lost });
    const unknown = replay.resume(change, record.header);
    if (unknown !== undefined) return `${lost}, and ${unknown}`;
  }
  return replay.take(change, { segment: sequence, offset: record.offset, bytes: recordBytes(record.header.bodyBytes) });
}

/**
 * Checks a segment's header. Returns the chain value at the start of the segment, and describes any gap between this
 * segment and the previous one.
 */
function beginSegment(
  { options, sequence, before }: SegmentRecovery,
  path: string,
  header: SegmentHeader | undefined,
): { readonly previousChain: Uint8Array | undefined; readonly damage?: string } {
  const isMissing = before !== undefined && sequence !== before.sequence + 1;
  const followsLoss = isMissing || before?.lost !== undefined;
  const chain = followsLoss ? undefined : (before?.chain ?? (sequence === 1 ? new Uint8Array(chainBytes) : undefined));
  if (header === undefined) {
    if (!options.isRepairable) throw damaged(path, "its header is invalid");
    // The header is not needed: every record identifies its log and its position.
    options.logger.error("raft.log_segment_header_damaged", { path });
  } else if (header.sequence !== sequence) throw damaged(path, "its header is invalid");
  else if (!isSameIdentity(header.identity, options.identity)) throw damaged(path, "it belongs to another log");
  if (isMissing) return { previousChain: header?.previousChain, damage: `segment ${before.sequence + 1} is missing` };
  if (header === undefined || chain === undefined) return { previousChain: chain ?? header?.previousChain };
  if (equalBytes(chain, header.previousChain)) return { previousChain: chain };
  return { previousChain: header.previousChain, damage: "it does not continue the segment before it" };
}

/**
 * Removes a torn write from the end of the log and makes the rest of the log durable. If the process crashed but the
 * machine did not, the unsynced writes are still readable, and now become part of the log. The last group of records is
 * rewritten before the sync, in case an earlier sync of those records failed. After a failed sync, the kernel treats
 * the pages as clean, so they would be lost in a power cut.
 */
async function settleTail(options: RecoveryOptions, tail: SegmentTail): Promise<LogEnd> {
  const { sequence, path, sizeBytes, recordCount, endOffset, chain, problem, unsynced } = tail;
  const file = await options.disk.open(path, "readWrite");
  try {
    if (problem !== undefined) {
      const fields = { path, keptBytes: endOffset, cutBytes: sizeBytes - endOffset, reason: problem.reason };
      if (problem.kind !== "unused") options.logger.warn("raft.log_tail_repaired", fields);
      await file.truncate(endOffset);
    }
    await file.write(unsynced.bytes, unsynced.offset);
    await file.syncData();
    await options.disk.syncDirectory(options.directory);
  } finally {
    await file.close();
  }
  assert(chain !== undefined, "the last segment's end is known");
  return { segment: sequence, offset: endOffset, chain, isSegmentEmpty: recordCount === 0 };
}

/** Lists the segments. If a crash interrupted the creation of the last segment, that segment is deleted first. */
async function listFinishedSegments(options: RecoveryOptions): Promise<readonly number[]> {
  const { disk, directory, logger } = options;
  const sequences = await listSegments(disk, directory);
  const last = sequences.at(-1);
  if (last === undefined || sequences.length === 1) return sequences;
  const path = segmentPath(directory, last);
  const size = (await disk.stat(path))?.sizeBytes ?? 0;
  if (size > segmentHeaderBytes || !isUnfinishedSegment(await disk.readFile(path))) return sequences;
  logger.warn("raft.log_segment_unfinished", { path, cutBytes: size });
  await disk.remove(path);
  await disk.syncDirectory(directory);
  return sequences.slice(0, -1);
}

function damaged(where: string, what: string): HoldfastError {
  return new HoldfastError("dataLoss", `the log is damaged: ${where}: ${what}`);
}
