import { sizeDelimitedDecodeStream } from "@bufbuild/protobuf/wire";
import { concatBytes, dataFormat, HoldfastError, oldestDataFormat } from "@holdfast/base";
import { BackupRecordSchema, type BackupHeader } from "@holdfast/proto/master/v1/backup";
import { tooNewError, tooOldError } from "./data-format.ts";

/** Small records are joined into pieces of this size, because every piece costs its reader a write. */
const pieceBytesMin = 128 * 1024;

/** A metadata backup whose header has been read. Disposing of it closes the source. */
export interface BackupReader extends AsyncDisposable {
  readonly header: BackupHeader;
  /** The rows, as the pieces of a snapshot. They can be read once. */
  readonly pieces: AsyncIterable<Uint8Array>;
}

/**
 * Starts reading a decrypted metadata backup. Throws `invalidArgument` if the backup is too new or too old, and
 * `dataLoss` if it has no header. Errors from `content` are passed on.
 */
export async function readBackup(content: AsyncIterable<Uint8Array>): Promise<BackupReader> {
  const records = sizeDelimitedDecodeStream(BackupRecordSchema, content);
  await using cleanup = new AsyncDisposableStack();
  cleanup.defer(async () => void (await records.return?.()));
  const first = await records.next();
  if (first.done === true || first.value.record.case !== "header")
    throw new HoldfastError("dataLoss", "This file is not a Holdfast backup.");
  const header = first.value.record.value;
  if (header.format > dataFormat) throw tooNewError("This backup");
  if (header.format < oldestDataFormat) throw tooOldError("This backup");
  async function* pieces(): AsyncGenerator<Uint8Array> {
    const waiting: Uint8Array[] = [];
    let waitingBytes = 0;
    for await (const { record } of records) {
      if (record.case !== "rows") throw tooNewError("This backup");
      waiting.push(record.value);
      if ((waitingBytes += record.value.length) < pieceBytesMin) continue;
      yield concatBytes(waiting.splice(0));
      waitingBytes = 0;
    }
    if (waitingBytes > 0) yield concatBytes(waiting);
  }
  const open = cleanup.move();
  return { header, pieces: pieces(), [Symbol.asyncDispose]: () => open.disposeAsync() };
}
