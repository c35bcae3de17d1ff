/**
 * Reads one stream of a compound file without loading the file, which can have hundreds of megabytes. Source: MS-CFB,
 * sections 2.2 to 2.6.
 */
import { joinBytes, mebibyte } from "@holdfast/base";
import type { BytePlan } from "./byte-plan.ts";
import { bytesAt, viewOf } from "./bytes.ts";

/** A longer chain of sectors is refused, because the chains of a damaged file can be circular. */
const chainBytesMax = 2 * mebibyte;
const lastSectorNumber = 0xff_ff_ff_fa;
/** The header lists this many sectors of the allocation table. A chain of further sectors lists the others. */
const headerListLength = 109;
const directoryEntryBytes = 128;
const miniSectorBytes = 64;

/** Returns the first stream with a name, or undefined if there is none. Throws `RangeError` if the file is damaged. */
export function* readCompoundStream(name: string): BytePlan<Uint8Array | undefined> {
  const header = viewOf(yield { offsetBytes: 0, lengthBytes: 512 });
  const readChain = chainReader(header);
  const directory = viewOf(yield* readChain(header.getUint32(48, true)));
  const isWanted = (at: number) =>
    `${name}\0`.split("").every((letter, index) => directory.getUint16(at + 2 * index, true) === letter.charCodeAt(0));
  let at = 0;
  while (at < directory.byteLength && !isWanted(at)) at += directoryEntryBytes;
  if (at >= directory.byteLength) return undefined;
  const [first, sizeBytes] = [directory.getUint32(at + 116, true), directory.getUint32(at + 120, true)];
  if (sizeBytes >= 4096) return (yield* readChain(first)).subarray(0, sizeBytes);
  // Small streams are stored inside the stream of the root entry, and have their own allocation table.
  const miniStream = yield* readChain(directory.getUint32(116, true));
  const miniTable = viewOf(yield* readChain(header.getUint32(60, true)));
  const pieces: Uint8Array[] = [];
  for (let number = first; pieces.length * miniSectorBytes < sizeBytes; number = miniTable.getUint32(4 * number, true))
    pieces.push(miniStream.subarray(number * miniSectorBytes, (number + 1) * miniSectorBytes));
  return joinBytes(pieces).subarray(0, sizeBytes);
}

function chainReader(header: DataView): (first: number) => BytePlan<Uint8Array> {
  const sectorBytes = header.getUint16(30, true) === 12 ? 4096 : 512;
  const numbersPerSector = sectorBytes / 4;
  const sectors = new Map<number, DataView>();
  function* read(number: number): BytePlan<DataView> {
    const sector =
      sectors.get(number) ?? viewOf(yield { offsetBytes: (number + 1) * sectorBytes, lengthBytes: sectorBytes });
    if (sector.byteLength === 0) throw new RangeError("a sector is beyond the end of the file");
    sectors.set(number, sector);
    return sector;
  }
  function* readTableSector(index: number): BytePlan<DataView> {
    if (index < headerListLength) return yield* read(header.getUint32(76 + 4 * index, true));
    let list = yield* read(header.getUint32(68, true));
    let position = index - headerListLength;
    for (; position >= numbersPerSector - 1; position -= numbersPerSector - 1)
      list = yield* read(list.getUint32(sectorBytes - 4, true));
    return yield* read(list.getUint32(4 * position, true));
  }
  return function* (first) {
    const pieces: Uint8Array[] = [];
    for (let number = first; number <= lastSectorNumber;) {
      if (pieces.length * sectorBytes >= chainBytesMax) throw new RangeError("a chain of sectors is too long");
      const sector = yield* read(number);
      pieces.push(bytesAt(sector, 0, sector.byteLength));
      const table = yield* readTableSector(Math.floor(number / numbersPerSector));
      number = table.getUint32(4 * (number % numbersPerSector), true);
    }
    return joinBytes(pieces);
  };
}
