/** The reasons why an extraction fails. The API adds a sentence that says whether any files were extracted. */
import { extractionLimits, formatBytes, HoldfastError, isHoldfastError, phrase } from "@holdfast/base";
import { DecodeFailure, UnsupportedArchive } from "@holdfast/previews/archives";
import { shownPath } from "./core/item-path.ts";

/** Returns the failure for a credential that no longer gives access. */
export function signedOut(): HoldfastError {
  return new HoldfastError(
    "denied",
    phrase("The extraction was stopped, because the session or app password that started it is no longer valid."),
  );
}

/** Returns the failure for an archive with an item that would be stored outside the destination. */
export function pathOutsideFolder(archive: string, path: string): HoldfastError {
  return new HoldfastError(
    "invalidArgument",
    phrase(
      '"{archive}" contains the path "{path}", which points outside the destination folder. Such an archive may have been created to cause harm.',
      { archive, path: shownPath(path) },
    ),
  );
}

/** Returns the failure for an archive with a path that no file system would allow. */
export function pathTooLong(archive: string): HoldfastError {
  return new HoldfastError(
    "tooLarge",
    phrase('"{archive}" contains a path of more than {limit} characters. Create the archive with shorter paths.', {
      archive,
      limit: extractionLimits.pathLengthMax,
    }),
  );
}

/** Returns the failure for archives that exceed the limits on the number of items or the length of their paths. */
export function tooManyItems(limit: number): HoldfastError {
  return new HoldfastError(
    "tooLarge",
    phrase(
      "One extraction can contain at most {limit} files and folders, and fewer if their paths are very long. Extract the archives one at a time, or split them.",
      { limit },
    ),
  );
}

/** Returns the failure for an intact archive that Holdfast cannot decompress. */
export function unsupportedCompression(archive: string): HoldfastError {
  return new HoldfastError(
    "invalidArgument",
    phrase(
      '"{archive}" uses a compression method or an entry type that is not supported. Extract it on your computer and upload the files.',
      { archive },
    ),
  );
}

/** The names that zip, 7-Zip and `split` give to the parts of an archive. Their content does not identify them. */
const partName = /\.z\d{2,}$|\.(zip|tar|t?gz|t?zst)[.-](part[._-]?)?(\d{2,}|a[a-z])$/i;

/** Returns the failure for an intact archive with a feature that Holdfast lacks. */
export function unsupportedFeature(archive: string, feature: UnsupportedArchive["feature"]): HoldfastError {
  const messages = {
    split: phrase(
      '"{archive}" is one part of a split archive, and split archives are not supported. Extract the parts on your computer and upload the files.',
      { archive },
    ),
    sparse: phrase(
      '"{archive}" contains sparse files in a format that is not supported. Create it again without --sparse, or with --format=pax.',
      { archive },
    ),
    largeWindow: phrase(
      '"{archive}" needs too much memory to decompress. Extract it on your computer and upload the files.',
      { archive },
    ),
    largeHeader: phrase(
      '"{archive}" contains an item with more than 1 MiB of metadata. Extract it on your computer and upload the files.',
      { archive },
    ),
  };
  return new HoldfastError("invalidArgument", messages[feature]);
}

/** Explains an error from reading an archive. `path` is the item that was being read, if any. */
export function explainUnreadable(
  thrown: unknown,
  {
    archive,
    path,
    itemsMax,
    expandedBytesMax,
  }: { archive: string; path: string | undefined; itemsMax: number; expandedBytesMax: number },
): unknown {
  if (!(thrown instanceof DecodeFailure)) return thrown;
  if (thrown instanceof UnsupportedArchive) return unsupportedFeature(archive, thrown.feature);
  if (partName.test(archive) && ["damaged", "unknown"].includes(thrown.reason))
    return unsupportedFeature(archive, "split");
  if (thrown.reason === "tooMuchMemory") return tooManyItems(itemsMax);
  if (thrown.reason === "tooLarge")
    return new HoldfastError(
      "tooLarge",
      phrase(
        '"{archive}" expands to more than {size}, which is too much for an archive of its size. If you trust it, extract it on your computer and upload the files.',
        { archive, size: formatBytes(expandedBytesMax) },
      ),
    );
  if (thrown.reason === "unknown")
    return new HoldfastError(
      "invalidArgument",
      phrase('"{archive}" is not in a format that can be extracted. The formats are zip, tar, tar.gz and tar.zst.', {
        archive,
      }),
    );
  return new HoldfastError(
    "checksumMismatch",
    path === undefined
      ? phrase('"{archive}" is damaged or incomplete. Download or create it again.', { archive })
      : phrase('"{archive}" is damaged or incomplete at "{path}". Download or create it again.', {
          archive,
          path: shownPath(path),
        }),
  );
}

/** Converts the error that ended an extraction to the failure that its user sees. */
export function explainFailure(thrown: unknown): HoldfastError {
  if (!isHoldfastError(thrown))
    return new HoldfastError("internal", phrase("The extraction failed unexpectedly. Tell your administrator."));
  if (!isHoldfastError(thrown, "notFound")) return thrown;
  return new HoldfastError(
    thrown.kind,
    phrase("The extraction was stopped, because an archive or a folder was deleted, or you lost access to it."),
  );
}
