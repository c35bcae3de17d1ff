import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { isUtf8 } from "node:buffer";
import { createInflateRaw } from "node:zlib";
import { createDecoder, detectEncoding } from "@holdfast/text";
import { findZipData, readZipDirectory, type ZipRecord } from "../core/zip-directory.ts";
import { DecodeFailure, readWhole, runPlan, type SourceFile } from "./source-file.ts";

/** A file or folder in a zip. Its path has "/" between the names, and a folder's at the end. */
export interface ZipEntry extends ZipRecord {
  readonly path: string;
}

const entriesMax = 50_000;
/** A zip of this size is fetched at once, which is faster than two reads for each of its entries. */
const smallBytesMax = 2 * 1024 * 1024;
const pieceBytes = 1024 * 1024;

/** A zip of which only the directory and the wanted entries are read. */
export class ZipArchive {
  readonly entries: readonly ZipEntry[];
  /** It has more entries than these. */
  readonly isTruncated: boolean;
  readonly #file: SourceFile;
  readonly #byPath: ReadonlyMap<string, ZipEntry>;

  private constructor(file: SourceFile, entries: readonly ZipEntry[], isTruncated: boolean) {
    this.#file = file;
    this.entries = entries;
    this.isTruncated = isTruncated;
    this.#byPath = new Map(entries.map((entry) => [entry.path.toLowerCase(), entry]));
  }

  /** Errors: `DecodeFailure` if the directory is missing. */
  static async open(source: SourceFile): Promise<ZipArchive> {
    const file = source.sizeBytes > smallBytesMax ? source : fileInMemory(source.name, await readWhole(source));
    const directory = await runPlan(file, readZipDirectory(file.sizeBytes, entriesMax));
    if (directory === undefined) throw new DecodeFailure("damaged", "the zip has no central directory");
    const utf8 = createDecoder("utf-8");
    const isLegacy = (record: ZipRecord): boolean => !record.isUtf8 && !isUtf8(record.name);
    const decodeLegacy = await decoderOfNames(directory.records.filter(isLegacy).map(({ name }) => name));
    const entries = directory.records.map((record) => {
      const path = isLegacy(record) ? decodeLegacy(record.name) : utf8.decode(record.name);
      return { ...record, path: path.replaceAll("\\", "/") };
    });
    return new ZipArchive(file, entries, directory.isTruncated);
  }

  /** Ignores case, as Office does. */
  find(path: string): ZipEntry | undefined {
    return this.#byPath.get(path.toLowerCase());
  }

  /** Unpacks piece by piece, as far as the caller goes. Errors: `DecodeFailure`. */
  async *unpack(entry: ZipEntry): AsyncGenerator<Uint8Array> {
    if (entry.isEncrypted) throw new DecodeFailure("locked", "the zip is encrypted");
    if (entry.method !== 0 && entry.method !== 8) throw new DecodeFailure("unknown", `zip method ${entry.method}`);
    const startBytes = await runPlan(this.#file, findZipData(entry));
    if (startBytes === undefined) throw new DecodeFailure("damaged", "an entry of the zip has no header");
    const inflate = entry.method === 8;
    const stopBytes = Math.min(startBytes + entry.packedBytes, this.#file.sizeBytes);
    const file = this.#file;
    let reading: Promise<Uint8Array> | undefined;
    const packed = (async function* () {
      for (let offsetBytes = startBytes; offsetBytes < stopBytes; offsetBytes += pieceBytes)
        yield await (reading = file.read({ offsetBytes, lengthBytes: Math.min(pieceBytes, stopBytes - offsetBytes) }));
    })();
    if (!inflate || entry.packedBytes === 0) return yield* packed;
    const input = Readable.from(packed, { highWaterMark: 1 });
    try {
      yield* input.pipe(createInflateRaw({ chunkSize: 64 * 1024 })) as AsyncIterable<Uint8Array>;
    } catch {
      throw new DecodeFailure("damaged", "an entry of the zip can't be unpacked");
    } finally {
      // No read may outlast its job.
      input.destroy();
      await reading;
    }
  }

  /** Errors: `DecodeFailure`, also if the entry has more than `bytesMax`, whatever the directory says. */
  read(entry: ZipEntry, bytesMax: number): Promise<Uint8Array> {
    const pieces = this.unpack(entry);
    return buffer(
      (async function* () {
        let leftBytes = bytesMax;
        for await (const piece of pieces) {
          if ((leftBytes -= piece.length) < 0) throw new DecodeFailure("tooLarge", "an entry of the zip is too large");
          yield piece;
        }
      })(),
    );
  }
}

/** Bytes as a file to decode. */
export function fileInMemory(name: string, bytes: Uint8Array): SourceFile {
  return {
    name,
    sizeBytes: bytes.length,
    head: bytes.subarray(0, 64 * 1024),
    read: async ({ offsetBytes, lengthBytes }) => bytes.subarray(offsetBytes, offsetBytes + lengthBytes),
  };
}

/** The upper half of code page 850, in which Western Windows writes names. Its common letters are those of 437. */
const codePage850 =
  "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u00ad±‗¾¶§÷¸°¨·¹³²■\u00a0";

/** Older programs write names in their machine's encoding, and don't say which. All names of a zip have the same. */
async function decoderOfNames(names: readonly Uint8Array[]): Promise<(name: Uint8Array) => string> {
  const dos = (name: Uint8Array): string =>
    Array.from(name, (byte) => codePage850[byte - 0x80] ?? String.fromCharCode(byte)).join("");
  if (names.length === 0) return dos;
  const sample = Buffer.concat(names.slice(0, 1000).flatMap((name) => [name, Buffer.from("\n")]));
  const words = sample.toString("latin1").match(/[a-z\x80-\xff]+/gi) ?? [];
  const foreign = words.filter((word) => /[\x80-\xff]/.test(word)).join("");
  // In Latin script, most letters of a word are ASCII.
  const isLatin = foreign.replaceAll(/[a-z]/gi, "").length < foreign.length * 0.45;
  const decoder = createDecoder(isLatin ? "windows-1252" : ((await detectEncoding(sample)) ?? "windows-1252"));
  const smallLetterCount = (text: string): number => text.match(/[ß-öø-ÿ]/g)?.length ?? 0;
  if (isLatin && smallLetterCount(dos(sample)) >= smallLetterCount(decoder.decode(sample))) return dos;
  return (name) => decoder.decode(name);
}
