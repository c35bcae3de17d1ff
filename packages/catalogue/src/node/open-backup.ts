import { sizeDelimitedDecodeStream } from "@bufbuild/protobuf/wire";
import { dataFormat, HoldfastError, oldestDataFormat } from "@holdfast/base";
import { BackupRecordSchema } from "@holdfast/proto/master/v1/backup";
import { tooOldError } from "../format/data-format.ts";
import { Catalogue } from "../catalogue.ts";
import { RowFile } from "./row-file.ts";

/**
 * Opens the catalogue of a decrypted metadata backup, which is a stream of `BackupRecord` messages. The rows are kept
 * in an encrypted, unlinked file in `temporaryFolder`, which needs as much free space as the stream is long.
 *
 * Throws `invalidArgument` if the backup is too new or too old, `dataLoss` if it is incomplete, and `noSpace` or
 * `diskFailed` if the temporary file cannot be written. Errors from `content` are passed on.
 */
export async function openBackupCatalogue(
  content: AsyncIterable<Uint8Array>,
  temporaryFolder: string,
): Promise<Catalogue> {
  return new Catalogue(await RowFile.write(piecesOf(content), temporaryFolder));
}

async function* piecesOf(content: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const { record } of sizeDelimitedDecodeStream(BackupRecordSchema, content)) {
    if (record.case === "rows") yield record.value;
    else if (record.case !== "header" || record.value.format > dataFormat)
      throw new HoldfastError(
        "invalidArgument",
        "This backup was created by a newer version of Holdfast. Use that version to read it.",
      );
    else if (record.value.format < oldestDataFormat) throw tooOldError("This backup");
  }
}
