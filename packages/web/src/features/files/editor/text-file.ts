/** Reads a file into a draft, and saves a draft without overwriting a version that the user has not seen. */
import { HoldfastError, isHoldfastError } from "@holdfast/base";
import { encodingNames, type Encoding } from "@holdfast/text";
import { formatSize } from "../../../lib/format.ts";
import { t } from "../../../lib/i18n.ts";
import { drive } from "../../../lib/rpc.ts";
import { sha256Of } from "../../../lib/sha256.ts";
import { entryFromWire, type DriveEntry } from "../model/entry.ts";
import { readBytes } from "../preview/read-bytes.ts";
import type { Draft } from "./draft.ts";
import { ownRootId, putFile, type StoredFile } from "./put-file.ts";
import { formatText, parseText } from "./text-format.ts";

/**
 * The largest file that can be edited. The draft must fit into session storage, which holds about five million
 * characters.
 */
export const editedBytesMax = 2_000_000;

/** An expected reason why a draft could not be saved. The user can choose how to resolve it. */
export type Obstacle =
  | { readonly kind: "conflict"; readonly theirs: DriveEntry }
  | { readonly kind: "gone" }
  | { readonly kind: "encoding" };

export type SaveOutcome = { readonly kind: "saved"; readonly draft: Draft } | Obstacle;

/**
 * Reads the current version of a file into a draft. Errors: notFound, tooLarge, unavailable, and invalidArgument if the
 * content is not valid in the encoding.
 */
export async function openDraft(entryId: number, encoding: Encoding): Promise<Draft> {
  const entry = await currentEntry(entryId);
  if (entry === undefined)
    throw new HoldfastError("notFound", t("The file was deleted, or you no longer have access to it."));
  const { parentId, name, versionId, sizeBytes } = entry;
  if (sizeBytes > editedBytesMax)
    throw new HoldfastError(
      "tooLarge",
      t("The file is larger than {size}. Download it and edit it in another app.", {
        size: formatSize(editedBytesMax),
      }),
    );
  const bytes = sizeBytes === 0 ? new Uint8Array() : await readBytes(entry, { lengthBytes: sizeBytes });
  if (bytes.length !== sizeBytes)
    throw new HoldfastError("unavailable", t("The file did not load completely. Try again."));
  const parsed = parseText(bytes, encoding);
  if (parsed === undefined)
    throw new HoldfastError(
      "invalidArgument",
      t(
        "Parts of the file are not valid {encoding}, so saving it would damage them. Choose another encoding in the viewer.",
        { encoding: encodingNames[encoding] },
      ),
    );
  return { entryId, parentId, name, versionId, ...parsed };
}

/**
 * Saves a draft as a new version of its file, even if the file was moved or renamed. Reports a conflict if the file's
 * content has changed since the draft was opened. Before the upload, `onSending` is called with a draft that the caller
 * should keep in case the response is lost. Throws the errors of `putFile`.
 */
export async function saveDraft(draft: Draft, onSending: (draft: Draft) => void): Promise<SaveOutcome> {
  const bytes = formatText(draft.text, draft.format);
  if (bytes === undefined) return { kind: "encoding" };
  const entry = await currentEntry(draft.entryId);
  if (entry === undefined) return { kind: "gone" };
  const { parentId, name, versionId } = entry;
  if (versionId !== draft.versionId && entry.sha256 !== draft.sentSha256) return { kind: "conflict", theirs: entry };
  const body = new Blob([bytes]);
  onSending({ ...draft, parentId, name, versionId, sentSha256: await sha256Of(body) });
  try {
    return saved(draft, await putFile({ parentId, name, ifTaken: { versionId } }, body));
  } catch (thrown) {
    if (!isHoldfastError(thrown, "precondition", "notFound")) throw thrown;
    const theirs = await currentEntry(draft.entryId);
    if (theirs?.versionId === versionId) throw thrown;
    return theirs === undefined ? { kind: "gone" } : { kind: "conflict", theirs };
  }
}

/**
 * Saves a draft as a new file in the same folder, or in the user's root folder if that fails. Throws the errors of
 * `putFile`.
 */
export async function saveCopy(draft: Draft): Promise<SaveOutcome> {
  const bytes = formatText(draft.text, draft.format);
  if (bytes === undefined) return { kind: "encoding" };
  const putInto = (parentId: number) => putFile({ parentId, name: draft.name, ifTaken: "keepBoth" }, new Blob([bytes]));
  const stored = await putInto(draft.parentId).catch((thrown: unknown) => {
    if (isHoldfastError(thrown, "notFound", "denied", "locked", "quotaExceeded", "invalidArgument"))
      return putInto(ownRootId);
    throw thrown;
  });
  return saved(draft, stored);
}

function saved({ text, format }: Draft, stored: StoredFile): SaveOutcome {
  return { kind: "saved", draft: { ...stored, text, format: { ...format, hasMixedLineEnds: false } } };
}

/** Loads a file's entry. Returns undefined if the file is in the trash, deleted, or no longer shared. */
async function currentEntry(entryId: number): Promise<DriveEntry | undefined> {
  try {
    const { entry, ancestors } = await drive.getEntry({ entryId: BigInt(entryId) });
    return entry === undefined || [entry, ...ancestors].some(({ trashedAtMs }) => trashedAtMs > 0n)
      ? undefined
      : entryFromWire(entry);
  } catch (thrown) {
    if (isHoldfastError(thrown, "notFound")) return undefined;
    throw thrown;
  }
}
