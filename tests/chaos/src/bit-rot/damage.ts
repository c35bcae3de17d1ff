import { hash } from "node:crypto";
import { readFile, rm, truncate, writeFile } from "node:fs/promises";
import path from "node:path";
import type { SeededChance } from "../workload/seeded-chance.ts";
import type { SweepCase } from "./cases.ts";
import { isInArchive, type FileKind } from "./file-kinds.ts";
import type { Fixture, StoredFile } from "./fixture.ts";

/** The paths, in the data folder, of the files that a case damages. Throws if the fixture has none of that kind. */
export async function chooseFiles(kind: FileKind, fixture: Fixture): Promise<readonly string[]> {
  const matching = fixture.paths.filter((file) => kind.pattern.test(file));
  if (matching.length === 0) throw new Error(`the data folder has no file of the kind ${kind.name}`);
  if (kind.isDisposable === true) return matching;
  if (isInArchive(kind) || matching.every((file) => file.startsWith("backups/")))
    return matching.toSorted(new Intl.Collator("en", { numeric: true }).compare).slice(-1);
  const packed = fixture.files.filter(({ storage }) => storage === "pack");
  const isPack = (bytes: Buffer): boolean => packed.filter((file) => bytes.includes(file.bytes)).length > 1;
  const patterns = kind.companion === undefined ? [kind.pattern] : [kind.pattern, kind.companion];
  return Promise.all(
    patterns.map((pattern) => chooseFile(fixture, pattern, kind.name === "pack" ? isPack : undefined)),
  );
}

/** Chooses the largest matching file that belongs to master-1, to node-1 or to the machine as a whole. */
async function chooseFile(fixture: Fixture, pattern: RegExp, isWanted = (_bytes: Buffer) => true): Promise<string> {
  // A master has two table folders, but only one is in use.
  const unused = fixture.tablesFolder.endsWith("-b") ? "/projections/" : "/projections-b/";
  const candidates = await Promise.all(
    fixture.paths
      .filter((file) => pattern.test(file) && !/^(master|node)-[2-9]/.test(file) && !file.includes(unused))
      .map(async (file) => ({ file, bytes: await readFile(path.join(fixture.dataPath, file)) })),
  );
  const wanted = candidates.filter(({ bytes }) => isWanted(bytes));
  // Tables that compaction has replaced may still be on disk. To damage a table that is in use, choose the newest table
  // that contains a test file's SHA-256.
  const table = wanted.findLast(
    ({ file, bytes }) =>
      file.endsWith(".ldb") && fixture.files.some((stored) => bytes.includes(hash("sha256", stored.bytes, "buffer"))),
  );
  const chosen = table ?? wanted.sort((left, right) => right.bytes.length - left.bytes.length)[0];
  if (chosen === undefined) throw new Error(`master-1 and node-1 have no file like ${pattern}`);
  return chosen.file;
}

/** Damages a file as the case specifies, and returns a description of the damage. */
export async function damageFile(
  file: string,
  { kind, damage }: SweepCase,
  stored: readonly StoredFile[],
  chance: SeededChance,
): Promise<string> {
  const bytes = await readFile(file);
  if (damage === "missing") {
    await rm(file);
    return "deleted";
  }
  if (bytes.length === 0) return "empty";
  if (damage === "cut") {
    const lengthBytes = Math.floor(unpaddedLength(bytes) * (0.2 + 0.6 * chance.draw()));
    await truncate(file, lengthBytes);
    return `cut from ${bytes.length} to ${lengthBytes} bytes`;
  }
  const [start, end] = chance.pick(rangesOf(bytes, kind, stored));
  let offset = chance.between(start, end - 1);
  while (kind.aim === undefined && bytes[offset] === 0 && offset > 0) offset--;
  const bit = chance.pick(plausibleBits(bytes.readUInt8(offset)));
  bytes.writeUInt8(bytes.readUInt8(offset) ^ (1 << bit), offset);
  await writeFile(file, bytes);
  return `bit ${bit} of byte ${offset} of ${bytes.length}`;
}

function unpaddedLength(bytes: Buffer): number {
  return bytes.findLastIndex((byte) => byte !== 0 && byte !== 0x20 && byte !== 0x0a) + 1;
}

/** Returns the byte ranges, as start and end, in which a bit of this kind of file may be flipped. */
function rangesOf(bytes: Buffer, { aim }: FileKind, stored: readonly StoredFile[]): (readonly [number, number])[] {
  // Damage at the very end of a log looks like a torn write after a crash, which the "cut" case covers.
  if (aim === undefined) return [[0, Math.ceil(0.7 * unpaddedLength(bytes))]];
  if (aim instanceof RegExp)
    return [...bytes.toString("latin1").matchAll(new RegExp(aim, "dg"))].flatMap(({ indices }) =>
      indices?.[1] === undefined ? [] : [indices[1]],
    );
  return stored.flatMap((file) => {
    const wanted = aim === "name" ? Buffer.from(path.basename(file.path)) : hash("sha256", file.bytes, "buffer");
    const start = bytes.indexOf(wanted);
    return start < 0 ? [] : [[start, start + wanted.length] as const];
  });
}

/**
 * Returns the bits that turn a digit into another digit, or a letter into another letter. No parser notices such a
 * flip.
 */
function plausibleBits(byte: number): readonly number[] {
  const bits = [0, 1, 2, 3, 4, 5, 6, 7];
  const sameClass = [/\d/, /[a-f]/, /[a-z]/, /[A-Z]/].find((pattern) => pattern.test(String.fromCharCode(byte)));
  return bits.filter((bit) => sameClass?.test(String.fromCharCode(byte ^ (1 << bit))) ?? true);
}
