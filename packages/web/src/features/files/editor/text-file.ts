/** Reads a file into a draft, and saves a draft without ever replacing a version that its writer has not seen. */
import { formatBytes, HoldfastError, isHoldfastError } from "@holdfast/base";
import { encodingNames, type Encoding } from "@holdfast/text";
import { drive } from "../../../lib/rpc.ts";
import { sha256Of } from "../../../lib/sha256.ts";
import { entryFromWire, type DriveEntry } from "../model/entry.ts";
import { readBytes } from "../preview/read-bytes.ts";
import type { Draft } from "./draft.ts";
import { putFile } from "./put-file.ts";
import { formatText, parseText } from "./text-format.ts";

/**
 * The largest file that can be edited. The draft must fit into session storage, which holds about five million
 * characters.
 */
export const editedBytesMax = 2_000_000;

/** Why a draft was not saved, apart from errors. */
export type Obstacle =
  | { readonly kind: "conflict"; readonly theirs: DriveEntry }
  | { readonly kind: "gone" }
  | { readonly kind: "encoding" };

export type SaveOutcome = { readonly kind: "saved"; readonly draft: Draft } | Obstacle;

/** Reads the whole current version. Errors: notFound, tooLarge, invalidArgument (not valid in the encoding), unavailable. */
export async function openDraft(entryId: number, encoding: Encoding): Promise<Draft> {
  const entry = await currentEntry(entryId);
  if (entry === undefined) throw new HoldfastError("notFound", "It was deleted, or you no longer have access.");
  const { parentId, name, versionId, sizeBytes } = entry;
  if (sizeBytes > editedBytesMax)
    throw new HoldfastError("tooLarge", `It is larger than ${formatBytes(editedBytesMax)}. Download it to edit it.`);
  const bytes = sizeBytes === 0 ? new Uint8Array() : await readBytes(entry, { lengthBytes: sizeBytes });
  if (bytes.length !== sizeBytes) throw new HoldfastError("unavailable", "Only a part of the file arrived.");
  const parsed = parseText(bytes, encoding);
  if (parsed === undefined)
    throw new HoldfastError(
      "invalidArgument",
      `Parts of it are not valid ${encodingNames[encoding]}, and a save would damage them. Choose another encoding in the viewer.`,
    );
  return { entryId, parentId, name, versionId, ...parsed };
}

/**
 * Saves a draft as a new version, wherever its file is now, if that still has the draft's version. `onSending` gets the
 * draft as it must be kept in case the answer is lost. Errors: those of `putFile`.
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
 * Saves a draft as a new file in its folder, or in the user's root if that folder refuses it. Errors: those of
 * `putFile`.
 */
export async function saveCopy(draft: Draft): Promise<SaveOutcome> {
  const bytes = formatText(draft.text, draft.format);
  if (bytes === undefined) return { kind: "encoding" };
  const putInto = (parentId: number) => putFile({ parentId, name: draft.name, ifTaken: "keepBoth" }, new Blob([bytes]));
  const stored = await putInto(draft.parentId).catch((thrown: unknown) => {
    if (isHoldfastError(thrown, "notFound", "denied", "locked", "quotaExceeded", "invalidArgument")) return putInto(0);
    throw thrown;
  });
  return saved(draft, stored);
}

function saved({ text, format }: Draft, stored: Awaited<ReturnType<typeof putFile>>): SaveOutcome {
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
