import { open } from "node:fs/promises";
import { ignoreMissingFile } from "@holdfast/base";

const searchedBytesMax = 8 * 1024 * 1024;
const lineLengthMax = 32 * 1024;
/** Requests fill a gateway's log quickly, so the last lines of each kind are kept separately. */
const lineCountsMax = { request: 500, problem: 500, start: 3, other: 1000 } as const;
type LineKind = keyof typeof lineCountsMax;

function kindOf(line: string): LineKind {
  if (line.includes('"event":"http.request"')) return "request";
  if (line.includes('"event":"process.starting"')) return "start";
  return line.includes('"level":"info"') || line.includes('"level":"debug"') ? "other" : "problem";
}

/**
 * Returns the last lines of a log in their order, including lines from its rotated part. Each line is passed through
 * `convert`, and the result has at most `lengthMax` characters. Errors from the file system are passed on.
 */
export async function readLogTail(file: string, lengthMax: number, convert: (line: string) => string): Promise<string> {
  const current = await readEnd(file, searchedBytesMax);
  const rotated = await readEnd(`${file}.1`, searchedBytesMax - current.length);
  const counts = { request: 0, problem: 0, start: 0, other: 0 };
  const kept: string[] = [];
  let length = 0;
  for (const line of `${rotated.toString()}\n${current.toString()}`.split("\n").toReversed()) {
    if (line === "") continue;
    const kind = kindOf(line);
    if (++counts[kind] > lineCountsMax[kind]) continue;
    const converted = `${convert(line.slice(0, lineLengthMax))}\n`;
    length += converted.length;
    if (length > lengthMax) break;
    kept.push(converted);
  }
  return kept.toReversed().join("");
}

/** Returns the complete lines within the last `bytesMax` of a file, or nothing if the file does not exist. */
async function readEnd(file: string, bytesMax: number): Promise<Buffer> {
  await using handle = await open(file).catch(ignoreMissingFile);
  if (handle === undefined) return Buffer.alloc(0);
  const { size } = await handle.stat();
  const position = Math.max(0, size - bytesMax);
  const { buffer, bytesRead } = await handle.read({ buffer: Buffer.alloc(size - position), position });
  return buffer.subarray(position === 0 ? 0 : buffer.indexOf("\n") + 1, bytesRead);
}
