/** Chooses local names that a file system can store and tell apart. */
import { closeSync, lstatSync, mkdirSync, openSync, readdirSync, unlinkSync } from "node:fs";
import { errorCodeOf, nameCollisionKey, portableName, utf8Length } from "@holdfast/base";
import { unescapeName } from "../local/escaped-name.ts";
import { joinLocal } from "../local/walk-local.ts";

/** The naming rules of a file system. */
export interface NameRules {
  /** Whether names that differ only in case or in Unicode normalisation count as equal. */
  readonly foldsNames: boolean;
  /** Whether the rules of Windows apply, as on FAT and exFAT. */
  readonly isForWindows: boolean;
  /** Tests whether the file system stores a name unchanged. */
  readonly canStore: (name: Buffer) => boolean;
}

/** The errors with which file systems refuse a name. */
const refusalCodes = ["EINVAL", "EILSEQ", "ENAMETOOLONG", "ENOENT", "EPERM"];
/** Every file system can store these names, so they need no test. */
const plainName = /^[\w ,.()@+-]{0,99}[\w)]$/;
/** FAT gives each long name a second name of this form, which could equal the name of another file. */
const shortAlias = /^(?=[^.]{3,8}(?:\.[^.]{1,3})?$)([^.]+)~(?=\d+(?:\.|$))/;
/** A name that is too long is shortened to these sizes in turn. Encrypting file systems allow about 140 bytes. */
const shortenedBytes = [255, 130];

/**
 * Finds the rules of a file system by creating files in `folder`, which must not exist yet. With `isPortable`, the
 * rules of Windows and macOS apply as well. File system errors are passed on.
 */
export function probeNameRules(folder: Buffer, { isPortable }: { readonly isPortable: boolean }): NameRules {
  mkdirSync(folder);
  const withFile = (name: Buffer, test: () => boolean): boolean => {
    try {
      closeSync(openSync(joinLocal(folder, name), "wx"));
    } catch (error) {
      if (refusalCodes.includes(errorCodeOf(error) ?? "")) return false;
      throw error;
    }
    const result = test();
    unlinkSync(joinLocal(folder, name));
    return result;
  };
  const normalised = (name: Buffer): string => name.toString().normalize("NFC");
  // Some file systems accept a name but store another one, for example without its trailing dot.
  const canStore = (name: Buffer): boolean =>
    withFile(name, () => readdirSync(folder, "buffer").some((stored) => normalised(stored) === normalised(name)));
  const areEqual = (one: string, other: string): boolean =>
    withFile(Buffer.from(one), () => !!lstatSync(joinLocal(folder, Buffer.from(other)), { throwIfNoEntry: false }));
  return {
    foldsNames: isPortable || areEqual("case", "CASE") || areEqual("\u00e9", "e\u0301"),
    isForWindows: isPortable || !canStore(Buffer.from("a:b")),
    canStore,
  };
}

/** An item that needs a local name. */
interface Named {
  readonly name: string;
  readonly entryId: number;
  readonly isFolder: boolean;
}

/** The local name of an item. `isChanged` means that it differs from the name that a download would have. */
interface LocalName {
  readonly name: Buffer;
  readonly isChanged: boolean;
}

/**
 * Gives the items of one folder distinct local names, none of which leads outside the folder. The same items in the
 * same order always get the same names, so that an export can be resumed.
 */
export class LocalNames {
  readonly #rules: NameRules;
  readonly #hasChild: (name: string) => boolean;
  readonly #taken = new Set<string>();

  /** `hasChild` says whether the original folder has an item with exactly this name. No other item gets that name. */
  constructor(rules: NameRules, hasChild: (name: string) => boolean = () => false) {
    this.#rules = rules;
    this.#hasChild = hasChild;
  }

  /** Keeps a name free for the export's own use. */
  reserve(name: string): void {
    this.#taken.add(this.#keyOf(Buffer.from(name)));
  }

  /** Returns the local name of an item. Set `isChild` if the item is one of those that `hasChild` knows. */
  claim(item: Named, { isChild }: { readonly isChild: boolean }): LocalName {
    const original = unescapeName(item.name);
    for (const name of this.#candidates(item, original)) {
      const text = name.toString();
      const isOwnName = isChild && text === item.name;
      const key = this.#keyOf(name);
      if (this.#taken.has(key) || !this.#canStore(name, text) || (!isOwnName && this.#hasChild(text))) continue;
      // The names of children are unique already, so a huge folder needs no memory unless the file system folds them.
      if (!isOwnName || this.#rules.foldsNames) this.#taken.add(key);
      return { name, isChanged: !name.equals(original) };
    }
    throw new Error("The list of candidates is endless.");
  }

  *#candidates({ name, entryId, isFolder }: Named, original: Buffer): Generator<Buffer> {
    yield original;
    const safe = name.replaceAll(/[/\0]/g, "_");
    const portable = portableName(safe).replace(shortAlias, "$1_");
    const stems = [safe, portable, portable.replaceAll(/[^ -~]/gu, "_")];
    const forms = (label: string): readonly Buffer[] =>
      stems.flatMap((stem) => shortenedBytes.map((bytesMax) => Buffer.from(labelled(stem, label, isFolder, bytesMax))));
    // Only the best form that can be stored is used. If its name is taken, the item's id makes it unique.
    const best = (label: string): Buffer =>
      forms(label).find((form) => this.#canStore(form, form.toString())) ?? Buffer.from(`item${label}`);
    yield best("");
    yield best(` (${entryId})`);
    for (let number = 2; ; number++) yield best(` (${entryId}-${number})`);
  }

  #canStore(name: Buffer, text: string): boolean {
    if (/^\.{0,2}$|[/\0]/.test(text)) return false;
    if (this.#rules.isForWindows && (portableName(text) !== text || /[\p{Cc}\ufffd]/u.test(text))) return false;
    if (this.#rules.isForWindows && shortAlias.test(text)) return false;
    return plainName.test(text) || this.#rules.canStore(name);
  }

  #keyOf(name: Buffer): string {
    return this.#rules.foldsNames ? nameCollisionKey(name.toString()) : name.toString("latin1");
  }
}

/** Returns a file name's extension with its dot, or an empty string if it has none that every file system can store. */
export function extensionOf(name: string): string {
  return /(?<=.)\.\w{1,16}$/u.exec(name)?.[0] ?? "";
}

/** Inserts a label before the extension, and shortens the rest of the name until the whole fits into `bytesMax`. */
function labelled(name: string, label: string, isFolder: boolean, bytesMax: number): string {
  const extension = isFolder ? "" : extensionOf(name);
  let leftBytes = bytesMax - label.length - extension.length;
  let stem = "";
  for (const character of name.slice(0, name.length - extension.length)) {
    leftBytes -= utf8Length(character);
    if (leftBytes < 0) break;
    stem += character;
  }
  return stem + label + extension;
}
