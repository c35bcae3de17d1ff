// LevelDB writes a checksum with every block, but `classic-level` 3.0.0 can't make it compare them. It skips damaged
// records of its journal, answers from damaged tables, and may abort the process on one. So the files are verified here
// before LevelDB sees them. Source of the formats: doc/log_format.md and doc/table_format.md of LevelDB 1.20.
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { crc32c } from "@node-rs/crc32";
import { ByteReader, HoldfastError, ignoringCodes } from "@holdfast/base";
import { uncompress } from "snappyjs";

/**
 * Verifies the files of the LevelDB in `folder`; a folder that does not exist is sound. Files may be written meanwhile.
 * Errors: `dataLoss`, which names the file; those of the file system.
 */
export async function verifyLevelFiles(folder: string): Promise<void> {
  const names = (await readdir(folder).catch(ignoringCodes("ENOENT"))) ?? [];
  // Without this file LevelDB would begin anew and delete the tables.
  if (!names.includes("CURRENT") && names.some((name) => name.endsWith(".ldb")))
    throw new HoldfastError("dataLoss", `${join(folder, "CURRENT")} is missing`);
  for (const name of names) {
    const findDamage = name.endsWith(".ldb") ? findInTable : name.endsWith(".log") ? findInJournal : undefined;
    if (findDamage === undefined) continue;
    const bytes = await readFile(join(folder, name)).catch(ignoringCodes("ENOENT"));
    const offset = bytes === undefined ? undefined : findDamage(bytes);
    if (offset !== undefined) throw new HoldfastError("dataLoss", `${join(folder, name)} is damaged at byte ${offset}`);
  }
}

/** LevelDB stores a CRC-32C rotated and offset. */
function maskedChecksum(bytes: Buffer): number {
  const crc = crc32c(bytes);
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
}

const journalBlockBytes = 32 * 1024;
/** Checksum (4), length (2) and type (1). */
const recordHeaderBytes = 7;

/** The offset of the first damaged record. An unfinished write at the end is no damage: nothing follows it. */
function findInJournal(bytes: Buffer): number | undefined {
  for (let start = 0; start < bytes.length; start += journalBlockBytes) {
    const end = Math.min(bytes.length, start + journalBlockBytes);
    for (let at = start; at + recordHeaderBytes <= end;) {
      const next = at + recordHeaderBytes + bytes.readUInt16LE(at + 4);
      const isUnwritten = next > end || bytes[at + 6] === 0;
      if (isUnwritten) return bytes.subarray(end).some((byte) => byte !== 0) ? at : undefined;
      if (maskedChecksum(bytes.subarray(at + 6, next)) !== bytes.readUInt32LE(at)) return at;
      at = next;
    }
  }
  return undefined;
}

const footerBytes = 48;
const tableMagic = 0xdb4775248b80fb57n;
/** Type (1) and checksum (4). */
const blockTrailerBytes = 5;
const snappyType = 1;

interface Block {
  readonly offset: number;
  readonly sizeBytes: number;
}

/**
 * The offset of the first damaged block. A file without a footer is passed over: it is either unfinished, or LevelDB
 * itself refuses it.
 */
function findInTable(bytes: Buffer): number | undefined {
  if (bytes.length < footerBytes || bytes.readBigUInt64LE(bytes.length - 8) !== tableMagic) return undefined;
  const footer = new ByteReader(bytes.subarray(-footerBytes));
  const isDamaged = ({ offset, sizeBytes }: Block): boolean =>
    offset + sizeBytes + blockTrailerBytes > bytes.length ||
    maskedChecksum(bytes.subarray(offset, offset + sizeBytes + 1)) !== bytes.readUInt32LE(offset + sizeBytes + 1);
  // One index lists the block of the Bloom filter, the other the blocks of data.
  for (const index of [readBlockHandle(footer), readBlockHandle(footer)]) {
    const damaged = isDamaged(index) ? index : blocksListedIn(bytes, index).find(isDamaged);
    if (damaged !== undefined) return Math.min(damaged.offset, bytes.length - footerBytes);
  }
  return undefined;
}

function blocksListedIn(bytes: Buffer, { offset, sizeBytes }: Block): readonly Block[] {
  const stored = bytes.subarray(offset, offset + sizeBytes);
  const index = bytes[offset + sizeBytes] === snappyType ? uncompress(stored) : stored;
  const restartCount = index.readUInt32LE(index.length - 4);
  const entries = new ByteReader(index.subarray(0, index.length - 4 * (restartCount + 1)));
  const blocks: Block[] = [];
  while (entries.remaining > 0) {
    // An entry: length of the key's shared prefix, of its rest and of the value; then that rest and the value.
    const [, keyBytes] = [entries.varint(), entries.varint(), entries.varint()] as const;
    entries.bytes(keyBytes);
    blocks.push(readBlockHandle(entries));
  }
  return blocks;
}

function readBlockHandle(reader: ByteReader): Block {
  return { offset: reader.varint(), sizeBytes: reader.varint() };
}
