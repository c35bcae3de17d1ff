/**
 * Restores the holes of a sparse file in a tar archive. bsdtar, which is the `tar` of macOS and Windows, stores every file
 * with holes in this form. Source: GNU tar manual, "Storing Sparse Files: PAX Format, Version 1.0".
 */
import { sumOf } from "@holdfast/base";
import { DecodeFailure } from "../decoders/source-file.ts";
import { decompressedPieceBytes } from "./archive.ts";

/** A part of a file that is not a hole. */
interface Region {
  readonly offsetBytes: number;
  readonly lengthBytes: number;
}

/** The size of an entry in the archive, and of the file that it stands for. */
interface Sizes {
  readonly storedBytes: number;
  readonly sizeBytes: number;
}

const blockBytes = 512;
const regionsMax = 1_000_000;
const digitsMax = 20;

/** Returns the real size of a file if its pax header marks it as sparse in the format that can be read. */
export function sparseSizeOf(pax: Readonly<Record<string, string>>): number | undefined {
  const isReadable = pax["GNU.sparse.major"] === "1" && pax["GNU.sparse.minor"] === "0";
  const size = pax["GNU.sparse.realsize"] ?? "";
  return isReadable && /^\d{1,15}$/.test(size) ? Number(size) : undefined;
}

/** Yields the content of a file whose entry has a map of its regions, followed by their data. Throws `DecodeFailure`. */
export async function* expandSparseFile(stored: AsyncIterable<Uint8Array>, sizes: Sizes): AsyncGenerator<Uint8Array> {
  const entry = new EntryReader(stored);
  let endBytes = 0;
  for (const { offsetBytes, lengthBytes } of await readMap(entry, sizes)) {
    yield* zeros(offsetBytes - endBytes);
    yield* entry.take(lengthBytes);
    endBytes = offsetBytes + lengthBytes;
  }
  yield* zeros(sizes.sizeBytes - endBytes);
}

/** The map has one number in each line: the number of regions, and then the offset and the length of each. */
async function readMap(entry: EntryReader, { storedBytes, sizeBytes }: Sizes): Promise<readonly Region[]> {
  const numbers: number[] = [];
  const isComplete = (): boolean => numbers.length > 2 * (numbers[0] ?? 0);
  let [mapBytes, unfinished] = [0, ""];
  for (; !isComplete(); mapBytes += blockBytes) {
    for await (const piece of entry.take(blockBytes)) unfinished += Buffer.from(piece).toString("latin1");
    const lines = unfinished.split("\n");
    unfinished = lines.pop() ?? "";
    for (const line of lines) if (!isComplete()) numbers.push(/^\d+$/.test(line) ? Number(line) : invalidMap());
    if (!isComplete() && (unfinished.length > digitsMax || (numbers[0] ?? 0) > regionsMax)) invalidMap();
  }
  const regions: Region[] = [];
  for (let at = 1, endBytes = 0; at < numbers.length; at += 2) {
    const [offsetBytes = 0, lengthBytes = 0] = numbers.slice(at, at + 2);
    if (offsetBytes < endBytes || offsetBytes + lengthBytes > sizeBytes) invalidMap();
    endBytes = offsetBytes + lengthBytes;
    regions.push({ offsetBytes, lengthBytes });
  }
  return mapBytes + sumOf(regions, ({ lengthBytes }) => lengthBytes) === storedBytes ? regions : invalidMap();
}

function invalidMap(): never {
  throw new DecodeFailure("damaged", "the map of a sparse file is invalid");
}

function* zeros(lengthBytes: number): Generator<Uint8Array> {
  for (let leftBytes = lengthBytes; leftBytes > 0; leftBytes -= decompressedPieceBytes)
    yield new Uint8Array(Math.min(leftBytes, decompressedPieceBytes));
}

/** Divides the stream of an entry into parts of given lengths. */
class EntryReader {
  readonly #pieces: AsyncIterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array();

  constructor(stored: AsyncIterable<Uint8Array>) {
    this.#pieces = stored[Symbol.asyncIterator]();
  }

  async *take(lengthBytes: number): AsyncGenerator<Uint8Array> {
    for (let leftBytes = lengthBytes; leftBytes > 0;) {
      if (this.#rest.length === 0) {
        const step = await this.#pieces.next();
        this.#rest = step.done === true ? invalidMap() : step.value;
      }
      const part = this.#rest.subarray(0, leftBytes);
      this.#rest = this.#rest.subarray(part.length);
      leftBytes -= part.length;
      yield part;
    }
  }
}
