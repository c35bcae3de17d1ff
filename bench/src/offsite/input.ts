/** The files that both programs back up, and the measurements of local folders. */
import { createCipheriv, randomBytes } from "node:crypto";
import { appendFileSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";

const largeFileCount = 8;
const largeBytesTotal = 2e9;
const smallFileCount = 100_000;
const filesPerFolder = 500;
const changedFileCount = 100;
const pieceBytes = 16 * 2 ** 20;

/** A stream cipher is a fast source of bytes that can neither be compressed nor deduplicated. */
const cipher = createCipheriv("aes-128-ctr", randomBytes(16), randomBytes(16));
const noise = (sizeBytes: number): Buffer => cipher.update(Buffer.alloc(sizeBytes));

/** The sizes are spread evenly on a logarithmic scale from 1 to 16 KiB. */
function smallSizeBytes(number: number): number {
  return Math.round(1024 * 16 ** ((number * 0.618_033_988_75) % 1));
}

function smallPath(number: number): string {
  return path.join("small", String(Math.floor(number / filesPerFolder)), `${number}.bin`);
}

/** Writes the input, with its sizes and counts multiplied by `scale`. Returns a description. */
export function writeInput(folder: string, scale: number): string {
  const largeBytes = Math.ceil((largeBytesTotal * scale) / largeFileCount);
  mkdirSync(path.join(folder, "large"), { recursive: true });
  for (let number = 0; number < largeFileCount; number++)
    for (let leftBytes = largeBytes; leftBytes > 0; leftBytes -= pieceBytes)
      appendFileSync(path.join(folder, "large", `${number}.bin`), noise(Math.min(pieceBytes, leftBytes)));
  const count = Math.ceil(smallFileCount * scale);
  for (let number = 0; number < count; number++) writeSmallFile(folder, number);
  const megabytes = (name: string): number => Math.round(sizeOfNewFiles(path.join(folder, name), new Set()) / 1e6);
  return `${largeFileCount} large files (${megabytes("large")} MB) and ${count} files of 1 to 16 KiB (${megabytes("small")} MB)`;
}

function writeSmallFile(folder: string, number: number, bytes = noise(smallSizeBytes(number))): void {
  mkdirSync(path.dirname(path.join(folder, smallPath(number))), { recursive: true });
  writeFileSync(path.join(folder, smallPath(number)), bytes);
}

/** Gives 100 small files across the input new content, and also writes them to `copyFolder`. Returns their total size. */
export function changeFiles(folder: string, copyFolder: string, scale: number): number {
  const count = Math.ceil(smallFileCount * scale);
  const numbers = new Set(
    Array.from({ length: changedFileCount }, (_, at) => Math.floor((at * count) / changedFileCount)),
  );
  let changedBytes = 0;
  for (const number of numbers) {
    const bytes = noise(smallSizeBytes(number));
    for (const each of [folder, copyFolder]) writeSmallFile(each, number, bytes);
    changedBytes += bytes.length;
  }
  return changedBytes;
}

/** Returns the paths of all files below a folder. */
export function listFiles(folder: string): ReadonlySet<string> {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true });
  return new Set(entries.filter((entry) => entry.isFile()).map((entry) => path.join(entry.parentPath, entry.name)));
}

/** Returns the total size of the files below a folder that are not in `known`. */
export function sizeOfNewFiles(folder: string, known: ReadonlySet<string>): number {
  return [...listFiles(folder)].reduce((sum, file) => sum + (known.has(file) ? 0 : statSync(file).size), 0);
}

/** Throws unless two folders contain the same files. */
export function requireSameFiles(expectedFolder: string, foundFolder: string): void {
  const expected = listFiles(expectedFolder);
  if (listFiles(foundFolder).size !== expected.size) throw new Error(`${foundFolder} has the wrong number of files`);
  for (const file of expected) {
    const found = path.join(foundFolder, path.relative(expectedFolder, file));
    if (!readFileSync(found).equals(readFileSync(file))) throw new Error(`${found} was restored incorrectly`);
  }
}
