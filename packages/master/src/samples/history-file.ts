import { crc32 } from "node:zlib";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { concatBytes, isHoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { HistorySample } from "@holdfast/proto/fleet/v1/fleet";
import { HistoryRecordSchema } from "@holdfast/proto/history/v1/history";
import { replaceFile, type Disk } from "@holdfast/runtime";
import { resolutions, type SampleStore } from "./sample-store.ts";

/** Each record starts with the length and the CRC-32 of its body, both as big-endian 32-bit numbers. */
const headerBytes = 8;
/**
 * The file is rewritten when the total size of the appended records exceeds both this limit and the size of the
 * snapshot.
 */
const rewriteAfterBytes = 256 * 1024;
/** The `intervalMs` that marks a record as appended. The samples in such a record are added to every resolution. */
const appendedIntervalMs = 0;

interface FileSize {
  /** The size of the records that were written when the file was last rewritten. */
  readonly snapshotBytes: number;
  readonly totalBytes: number;
}

/**
 * Saves a `SampleStore` in the file `history` in a master's folder. The file starts with a snapshot, which has one
 * record for each resolution. New samples are appended without syncing the file. Only the charts depend on this file,
 * so disk errors are logged and do not stop the master.
 */
export class HistoryFile {
  readonly #disk: Disk;
  readonly #logger: Logger;
  readonly #path: string;
  readonly #store: SampleStore;
  #unsaved: HistorySample[] = [];
  /** Undefined if the file is missing, damaged or out of date, so that the next `save` must rewrite it. */
  #size: FileSize | undefined;

  constructor(store: SampleStore, ports: { readonly disk: Disk; readonly logger: Logger; readonly data: string }) {
    this.#store = store;
    this.#disk = ports.disk;
    this.#logger = ports.logger;
    this.#path = `${ports.data}/history`;
  }

  /** Reads the file into the store, up to its first damaged record. */
  async load(): Promise<void> {
    let bytes: Uint8Array;
    try {
      bytes = await this.#disk.readFile(this.#path);
    } catch (error) {
      if (!isHoldfastError(error, "notFound")) this.#warn(error);
      return;
    }
    let position = 0;
    let snapshotBytes = 0;
    for (let body = bodyAt(bytes, 0); body !== undefined; body = bodyAt(bytes, position)) {
      const { intervalMs, samples } = fromBinary(HistoryRecordSchema, body);
      position += headerBytes + body.length;
      if (intervalMs === appendedIntervalMs) for (const sample of samples) this.#store.add(sample);
      else {
        this.#store.fill(intervalMs, samples);
        snapshotBytes = position;
      }
    }
    if (position === bytes.length) this.#size = { snapshotBytes, totalBytes: position };
    else this.#logger.warn("history.file_damaged", { path: this.#path, lostBytes: bytes.length - position });
  }

  /** Call this for every sample that is added to the store. */
  noteAdded(sample: HistorySample): void {
    this.#unsaved.push(sample);
  }

  /**
   * Makes the next `save` rewrite the file. Call this when a save is skipped, and after any change to the store other
   * than adding a sample.
   */
  noteOutdated(): void {
    this.#unsaved = [];
    this.#size = undefined;
  }

  /** Brings the file up to date. Calls must not overlap. */
  async save(): Promise<void> {
    const samples = this.#unsaved;
    const size = this.#size;
    const hasNothingToSave = size === undefined ? this.#store.newest() === undefined : samples.length === 0;
    if (hasNothingToSave) return;
    this.noteOutdated();
    try {
      this.#size = size === undefined || needsRewrite(size) ? await this.#rewrite() : await this.#append(samples, size);
    } catch (error) {
      this.#warn(error);
    }
  }

  async #append(samples: readonly HistorySample[], size: FileSize): Promise<FileSize> {
    const record = encodeRecord(appendedIntervalMs, samples);
    const file = await this.#disk.open(this.#path, "readWrite");
    await file.write(record, size.totalBytes).finally(() => file.close());
    return { ...size, totalBytes: size.totalBytes + record.length };
  }

  async #rewrite(): Promise<FileSize> {
    const records = resolutions.map(({ intervalMs }) => encodeRecord(intervalMs, this.#store.samples(intervalMs)));
    const bytes = concatBytes(records);
    await replaceFile(this.#disk, this.#path, bytes);
    return { snapshotBytes: bytes.length, totalBytes: bytes.length };
  }

  #warn(error: unknown): void {
    if (!isHoldfastError(error)) throw error;
    this.#logger.warn("history.file_failed", { path: this.#path, message: error.message });
  }
}

function needsRewrite({ snapshotBytes, totalBytes }: FileSize): boolean {
  return totalBytes - snapshotBytes >= Math.max(rewriteAfterBytes, snapshotBytes);
}

function encodeRecord(intervalMs: number, samples: readonly HistorySample[]): Uint8Array {
  const body = toBinary(HistoryRecordSchema, create(HistoryRecordSchema, { intervalMs, samples: [...samples] }));
  const header = new DataView(new ArrayBuffer(headerBytes));
  header.setUint32(0, body.length);
  header.setUint32(4, crc32(body));
  return concatBytes([new Uint8Array(header.buffer), body]);
}

/**
 * Returns the body of the record at `position`, or undefined at the end of the file or if the record is damaged. An
 * empty record counts as damaged, because a power cut can leave a run of zeros, which looks like an empty record with a
 * valid checksum.
 */
function bodyAt(bytes: Uint8Array, position: number): Uint8Array | undefined {
  if (position + headerBytes > bytes.length) return undefined;
  const header = new DataView(bytes.buffer, bytes.byteOffset + position, headerBytes);
  const body = bytes.subarray(position + headerBytes, position + headerBytes + header.getUint32(0));
  const isIntact = body.length > 0 && body.length === header.getUint32(0) && crc32(body) === header.getUint32(4);
  return isIntact ? body : undefined;
}
