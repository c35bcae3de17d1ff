/**
 * Restores the holes of a sparse file in a tar archive. bsdtar, which is the `tar` of macOS and Windows, stores every file
 * with holes in this form. Source: GNU tar manual, "Storing Sparse Files".
 */
import { sumOf } from "@holdfast/base";
import { DecodeFailure } from "../decoders/source-file.ts";
import { decompressedPieceBytes } from "./archive.ts";
import type { StreamReader } from "./stream-reader.ts";
import { blockBytes, checkedSize, numberAt, type PaxFields, type TarHeader } from "./tar-header.ts";

/** A part of a file that is not a hole. */
interface Region {
  readonly offsetBytes: number;
  readonly lengthBytes: number;
}

export interface SparseFile {
  readonly sizeBytes: number;
  /** The offset and the length of each region. Undefined if this map is at the start of the entry's content. */
  readonly map: readonly number[] | undefined;
}

const regionsMax = 1_000_000;
const digitsMax = 20;

/** Returns undefined unless an entry is sparse. It reads the blocks that GNU tar's own format adds to the header. */
export async function readSparseHeader(
  reader: StreamReader,
  { type, block }: TarHeader,
  pax: PaxFields,
): Promise<SparseFile | undefined> {
  if (type === "S") return { sizeBytes: checkedSize(numberAt(block, 483, 12)), map: await readGnuMap(reader, block) };
  const size = pax.get("GNU.sparse.realsize") ?? pax.get("GNU.sparse.size");
  if (size === undefined) return undefined;
  const map = pax.get("GNU.sparse.map")?.split(",").map(checkedSize) ?? [];
  return { sizeBytes: checkedSize(size), map: pax.get("GNU.sparse.major") === "1" ? undefined : map };
}

/** Each list of numbers is followed by a byte that says whether another block continues it. */
async function readGnuMap(reader: StreamReader, header: Buffer): Promise<readonly number[]> {
  const map: number[] = [];
  for (
    let list = header.subarray(386, 483);
    map.length <= 2 * regionsMax;
    list = (await reader.read(blockBytes)).subarray(0, 505)
  ) {
    for (let at = 0; at + 12 < list.length && list[at] !== 0; at += 12) map.push(checkedSize(numberAt(list, at, 12)));
    if (list.at(-1) === 0) return map;
  }
  return invalidMap();
}

/** Yields the content of a sparse file, whose entry takes up the next `storedBytes`. Throws `DecodeFailure`. */
export async function* expandSparseFile(
  reader: StreamReader,
  { sizeBytes, map }: SparseFile,
  storedBytes: number,
): AsyncGenerator<Uint8Array> {
  const entryEndBytes = reader.offsetBytes + storedBytes;
  const regions = regionsOf(map ?? (await readMap(reader)), sizeBytes);
  if (reader.offsetBytes + sumOf(regions, ({ lengthBytes }) => lengthBytes) !== entryEndBytes) invalidMap();
  let endBytes = 0;
  for (const { offsetBytes, lengthBytes } of regions) {
    yield* zeros(offsetBytes - endBytes);
    yield* reader.stream(lengthBytes);
    endBytes = offsetBytes + lengthBytes;
  }
  yield* zeros(sizeBytes - endBytes);
}

/** The map has one number in each line: the number of regions, and then the offset and the length of each. */
async function readMap(reader: StreamReader): Promise<readonly number[]> {
  const numbers: number[] = [];
  const isComplete = (): boolean => numbers.length > 2 * (numbers[0] ?? 0);
  for (let unfinished = ""; !isComplete();) {
    const lines = (unfinished + (await reader.read(blockBytes)).toString("latin1")).split("\n");
    unfinished = lines.pop() ?? "";
    for (const line of lines) if (!isComplete()) numbers.push(/^\d+$/.test(line) ? Number(line) : invalidMap());
    if (!isComplete() && (unfinished.length > digitsMax || (numbers[0] ?? 0) > regionsMax)) invalidMap();
  }
  return numbers.slice(1);
}

function regionsOf(map: readonly number[], sizeBytes: number): readonly Region[] {
  const regions: Region[] = [];
  for (let at = 0, endBytes = 0; at < map.length; at += 2) {
    const [offsetBytes = 0, lengthBytes = 0] = map.slice(at, at + 2);
    if (offsetBytes < endBytes || offsetBytes + lengthBytes > sizeBytes) invalidMap();
    endBytes = offsetBytes + lengthBytes;
    regions.push({ offsetBytes, lengthBytes });
  }
  return regions;
}

function invalidMap(): never {
  throw new DecodeFailure("damaged", "the map of a sparse file is invalid");
}

function* zeros(lengthBytes: number): Generator<Uint8Array> {
  for (let leftBytes = lengthBytes; leftBytes > 0; leftBytes -= decompressedPieceBytes)
    yield new Uint8Array(Math.min(leftBytes, decompressedPieceBytes));
}
