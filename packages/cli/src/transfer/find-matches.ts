/** Compares a local file with a stored version in two levels: first by chunks, then by blocks (docs/reference/deltas.md). */
import type { FileHandle } from "node:fs/promises";
import {
  chooseSamples,
  deltaLimits,
  endOfRange,
  gapsBetween,
  ignoreHoldfastError,
  matchBlocks,
  mergeMatches,
  reverseMatch,
  sliceRanges,
  sumOf,
  unreadableReason,
  withOffsets,
  type ByteRange,
  type HashedBlock,
  type Match,
} from "@holdfast/base";
import { hashBlocks, matchesDigest, type BlockHash, type HashedRange } from "@holdfast/runtime/hashes";
import type { Session } from "../session.ts";
import { readRange } from "./byte-reader.ts";
import { withRetries } from "./retry.ts";
import { fetchHashedRanges } from "./same-content.ts";
import type { ListedVersion } from "./unreadable.ts";

/** If more bytes than this differ, samples are compared first, so that an unrelated file is not read once more. */
const unsampledBytesMax = 16 * 2 ** 20;
/** The most bytes of each file that are compared by blocks. It limits the memory for their hashes. */
const comparedBytesMax = 2 ** 31;
/** A delta must save at least this fraction of the bytes that are read to build it. */
const savedShareMin = 1 / 64;

/** A local file and a stored version, of which one is the base for the other. */
export interface Comparison {
  readonly session: Session;
  readonly signal: AbortSignal;
  readonly local: { readonly file: FileHandle; readonly sizeBytes: number };
  readonly remote: ListedVersion & { readonly sizeBytes: number };
  readonly base: "local" | "remote";
}

/** The ranges that need not be transferred, and the chunks of the stored version. */
export interface FoundMatches {
  readonly matches: readonly Match[];
  readonly chunks: readonly HashedRange[];
}

/**
 * Returns undefined if the whole file should be transferred: because a file is small, the two have little in common,
 * or the server cannot compare them. Disk errors are passed on.
 */
export async function findMatches(comparison: Comparison): Promise<FoundMatches | undefined> {
  const { local, remote } = comparison;
  const isSmall = Math.min(local.sizeBytes, remote.sizeBytes) <= deltaLimits.fileBytesMin;
  if (isSmall || unreadableReason(remote.unreadable) !== undefined) return undefined;
  return compare(comparison).catch(ignoreHoldfastError);
}

async function compare(comparison: Comparison): Promise<FoundMatches | undefined> {
  const { session, signal, local, remote, base } = comparison;
  const chunks = await fetchHashedRanges(session, remote, signal);
  const inRemote = await matchChunks(comparison, chunks);
  const inLocal = inRemote.map(reverseMatch);
  const gaps = { local: gapsBetween(inLocal, local.sizeBytes), remote: gapsBetween(inRemote, remote.sizeBytes) };
  const ofBlocks = (await mayShareBlocks(comparison, gaps)) ? await compareBlocks(comparison, gaps) : [];
  const matches = mergeMatches([...(base === "local" ? inRemote : inLocal), ...ofBlocks]);
  const { sizeBytes } = base === "local" ? remote : local;
  return totalBytes(matches) < sizeBytes * savedShareMin ? undefined : { matches, chunks };
}

/** Returns the chunks that the local file has at the same offset, or at an offset shifted by the difference in size. */
async function matchChunks({ local, remote, signal }: Comparison, chunks: readonly HashedRange[]): Promise<Match[]> {
  const matches: Match[] = [];
  let shifts = new Set([0, local.sizeBytes - remote.sizeBytes]);
  for (const { offsetBytes, lengthBytes, digest } of withOffsets(chunks))
    for (const shiftBytes of shifts) {
      const range = { offsetBytes: offsetBytes + shiftBytes, lengthBytes };
      if (signal.aborted || range.offsetBytes < 0 || endOfRange(range) > local.sizeBytes) continue;
      if (!matchesDigest([await readRange(local.file, range)], digest)) continue;
      matches.push({ offsetBytes, lengthBytes, baseOffsetBytes: range.offsetBytes });
      // The next chunk probably has the same shift.
      shifts = new Set([shiftBytes, ...shifts]);
      break;
    }
  return matches;
}

type Ranges = Readonly<Record<"local" | "remote", readonly ByteRange[]>>;

async function mayShareBlocks(comparison: Comparison, gaps: Ranges): Promise<boolean> {
  const [localBytes, remoteBytes] = [totalBytes(gaps.local), totalBytes(gaps.remote)];
  if (Math.min(localBytes, remoteBytes) <= Math.max(localBytes, remoteBytes) * savedShareMin) return false;
  if (Math.max(localBytes, remoteBytes) <= unsampledBytesMax) return true;
  const sizes = { sizeBytes: comparison.remote.sizeBytes, otherSizeBytes: comparison.local.sizeBytes };
  const { samples, searched } = chooseSamples(gaps.remote, sizes);
  return (await compareBlocks(comparison, { remote: samples, local: searched })).length > 0;
}

async function compareBlocks({ session, signal, local, remote, base }: Comparison, ranges: Ranges): Promise<Match[]> {
  const { entryId, versionId } = remote;
  const remoteBlocks = await blocksIn(ranges.remote, async ({ offsetBytes, lengthBytes }) => {
    const request = { entryId, versionId, offsetBytes: BigInt(offsetBytes), lengthBytes };
    return (await withRetries(() => session.transfers.getFileBlocks(request, { signal }), signal)).blocks;
  });
  const localBlocks = await blocksIn(ranges.local, async (range) =>
    signal.aborted ? [] : hashBlocks([await readRange(local.file, range)]),
  );
  return base === "local" ? matchBlocks(localBlocks, remoteBlocks) : matchBlocks(remoteBlocks, localBlocks);
}

/** Returns the blocks of the ranges. It calls `list` for pieces that are short enough for one request. */
async function blocksIn(
  ranges: readonly ByteRange[],
  list: (range: ByteRange) => Promise<readonly BlockHash[]>,
): Promise<HashedBlock[]> {
  const blocks: HashedBlock[] = [];
  for (const range of sliceRanges(ranges, { offsetBytes: 0, lengthBytes: comparedBytesMax }))
    for (let { offsetBytes } = range; offsetBytes < endOfRange(range);) {
      const piece = { offsetBytes, lengthBytes: Math.min(endOfRange(range) - offsetBytes, deltaLimits.listedBytesMax) };
      const listed = withOffsets(await list(piece), offsetBytes);
      // The end of a piece cuts its last block short, so the next piece begins with that block.
      const cut = endOfRange(piece) < endOfRange(range) && listed.length > 1 ? listed.pop() : undefined;
      offsetBytes = cut?.offsetBytes ?? endOfRange(piece);
      for (const block of listed) blocks.push({ ...block, hash: Buffer.from(block.hash).toString("base64") });
    }
  return blocks;
}

function totalBytes(ranges: readonly ByteRange[]): number {
  return sumOf(ranges, ({ lengthBytes }) => lengthBytes);
}
