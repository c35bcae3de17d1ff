import { DecodeFailure } from "../decoders/source-file.ts";
import { readAll, type ArchiveFile, type ArchiveItem, type ArchiveLimits } from "./archive.ts";
import { readTar } from "./tar.ts";
import { readZip } from "./zip.ts";

const tarSignatureOffset = 257;
/** RAR, 7z, xz and bzip2. */
const otherSignatures = ["Rar!", "7z\xbc\xaf", "\xfd7zXZ", "BZh"];

/**
 * Yields the items of a zip or tar archive, in the same order every time. The format is recognised by the content, and
 * by the name only if the content has no signature. Throws the errors of `file.read`, and `DecodeFailure` with the
 * reason `unknown` (another format), `damaged`, or one of those that `ArchiveLimits` describes.
 */
export async function* readArchive(file: ArchiveFile, limits: ArchiveLimits): AsyncGenerator<ArchiveItem> {
  const head = await readAll(file.read({ offsetBytes: 0, lengthBytes: Math.min(file.sizeBytes, 512) }));
  const start = Buffer.from(head).toString("latin1");
  if (start.startsWith("\x1f\x8b")) return yield* readTar(file, limits, "gzip");
  // pzstd begins with a skippable frame.
  const isSkippableFrame = /^[P-_]/.test(start) && start.startsWith("\x2a\x4d\x18", 1);
  if (start.startsWith("\x28\xb5\x2f\xfd") || isSkippableFrame) return yield* readTar(file, limits, "zstd");
  const isZip = ["PK\x03\x04", "PK\x05\x06", "PK\x07\x08", "PK00PK"].some((signature) => start.startsWith(signature));
  if (isZip) return yield* readZip(file, limits, { hasPrefix: false });
  if (start.startsWith("ustar", tarSignatureOffset) || /\.tar$/i.test(file.name))
    return yield* readTar(file, limits, "none");
  const isOtherFormat = otherSignatures.some((signature) => start.startsWith(signature));
  if (/\.zip$/i.test(file.name) && !isOtherFormat) return yield* readZip(file, limits, { hasPrefix: true });
  throw new DecodeFailure("unknown", "the file is neither a zip nor a tar archive");
}
