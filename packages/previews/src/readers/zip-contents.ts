import { recogniseContainer } from "../core/document-kind.ts";
import { DecodeFailure, type SourceFile } from "../decoders/source-file.ts";
import { ZipArchive } from "../decoders/zip-archive.ts";

/** The contents of a zip, in the order of its directory. */
interface ZipContents {
  readonly entries: readonly {
    /** The path as it is stored, so it may be absolute or contain "..". A folder's trailing "/" is removed. */
    readonly path: string;
    readonly isFolder: boolean;
    readonly sizeBytes: number;
    readonly isLocked: boolean;
    /**
     * A time such as "2024-03-05T14:30:00", in the local time of the computer that created the zip. It is missing if
     * the zip has no valid time.
     */
    readonly modifiedAt?: string;
  }[];
  /** Whether the zip has more entries than are listed. */
  readonly isTruncated: boolean;
}

const entriesMax = 10_000;
const pathLengthMax = 1024;

/**
 * Lists the contents of a zip. Returns undefined for other files, and throws `DecodeFailure` if the zip is unreadable.
 */
export async function listZip(file: SourceFile): Promise<ZipContents | undefined> {
  const hasSignature = recogniseContainer(file.head, file.name) === "zip";
  // A self-extracting zip begins with a program, and the last part of a split zip can begin with anything.
  if (!hasSignature && !/\.(zip|jar)$/i.test(file.name)) return undefined;
  const zip = await ZipArchive.open(file).catch((thrown: unknown) => {
    // The first part of a split zip has no directory.
    const isPart = Buffer.from(file.head.subarray(0, 4)).toString("hex") === "504b0708";
    throw hasSignature && !isPart
      ? thrown
      : new DecodeFailure("unknown", "the file is not a zip, or is only one part of a split zip");
  });
  const entries = zip.entries.slice(0, entriesMax).map(({ path, sizeBytes, isEncrypted, dosTime }) => ({
    path: path.replace(/\/$/, "").slice(0, pathLengthMax),
    isFolder: path.endsWith("/"),
    sizeBytes,
    isLocked: isEncrypted,
    ...modifiedAtOf(dosTime),
  }));
  return { entries, isTruncated: zip.isTruncated || zip.entries.length > entriesMax };
}

/**
 * Decodes an MS-DOS time. Its fields, from the highest bit: years since 1980, month, day, hour, minute, seconds / 2.
 */
function modifiedAtOf(dosTime: number): { readonly modifiedAt?: string } {
  const bits = (shift: number, count: number): number => (dosTime >>> shift) & ((1 << count) - 1);
  if (bits(21, 4) === 0 || bits(16, 5) === 0) return {};
  const ms = Date.UTC(1980 + bits(25, 7), bits(21, 4) - 1, bits(16, 5), bits(11, 5), bits(5, 6), bits(0, 5) * 2);
  return { modifiedAt: new Date(ms).toISOString().slice(0, 19) };
}
