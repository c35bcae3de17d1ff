/**
 * The names in a vault. Every folder has a random id, and its children are stored in a content folder whose path is
 * derived from that id. A child's name is encrypted together with the id, so it is valid in only one folder.
 */
import { aessiv } from "@noble/ciphers/aes.js";
import { sha1 } from "@noble/hashes/legacy.js";
import { base32, base64url } from "@scure/base";
import type { VaultConfig } from "./config.ts";
import type { MasterKeys } from "./keys.ts";

/** The id of a vault's top folder. */
export const rootFolderId = "";

/** The files with fixed names. */
export const structureNames = {
  /** In the stored folder of a subfolder: the subfolder's id, unencrypted. */
  folderId: "dir.c9r",
  /** In a content folder: that folder's own id, encrypted like any file. Only tools for recovery read it. */
  folderIdBackup: "dirid.c9r",
  /** In the stored folder of a symbolic link: its target. */
  linkTarget: "symlink.c9r",
  /** In a folder with a shortened name: the full encrypted name. */
  fullName: "name.c9s",
  /** In a folder with a shortened name: the contents, if the item is a file. */
  contents: "contents.c9r",
} as const;

/** The name under which an item is stored in its parent's content folder. */
export interface EncryptedName {
  readonly storedName: string;
  /** Set if `storedName` is shortened. The item is then always a stored folder, and this is the text of its `name.c9s`. */
  readonly fullName?: string;
}

/** A decrypted name. */
export interface DecryptedName {
  /** Anyone with the keys can choose this text, so it may be empty or contain slashes. */
  readonly name: string;
  /** The text that a sync client has added to a conflicted copy, such as " (conflicted copy)", or else empty. */
  readonly conflictSuffix: string;
}

/** The shortest encrypted name has a tag of 16 bytes and one byte of text. */
const encodedLengthMin = 24;
/** A sync client adds no more than this many characters of Base64, so longer suffixes are not tried. */
const ambiguousLengthMax = 64;
const encoder = new TextEncoder();

/** Returns the path, from the vault's folder, of the folder that stores a folder's children. */
export function contentFolderPath(keys: MasterKeys, folderId: string): readonly ["d", string, string] {
  const hash = base32.encode(sha1(aessiv(sivKeyOf(keys)).encrypt(encoder.encode(folderId))));
  return ["d", hash.slice(0, 2), hash.slice(2)];
}

/** Encrypts the name of an item in the folder with the id `parentId`. The same input always gives the same result. */
export function encryptName(vault: MasterKeys & VaultConfig, parentId: string, name: string): EncryptedName {
  const encrypted = aessiv(sivKeyOf(vault), encoder.encode(parentId)).encrypt(encoder.encode(name.normalize("NFC")));
  const fullName = `${base64url.encode(encrypted)}.c9r`;
  if (fullName.length <= vault.shorteningThreshold) return { storedName: fullName };
  return { storedName: `${base64url.encode(sha1(encoder.encode(fullName)))}.c9s`, fullName };
}

/**
 * Decrypts a stored name that ends in `.c9r`, or the text of a `name.c9s`. Returns undefined if it is not a name in this
 * folder, for example because somebody has added the item without encryption, or has moved it from another folder.
 */
export function decryptName(keys: MasterKeys, parentId: string, fullName: string): DecryptedName | undefined {
  const [, stem = "", encoded = ""] = /^(([\w-]*={0,2}).*)\.c9r$/s.exec(fullName) ?? [];
  // A suffix such as "-laptop" looks like a part of the encoded name, and only the keys can tell where the name ends.
  const lengthMin = Math.max(encodedLengthMin, encoded.length - ambiguousLengthMax);
  for (let length = encoded.length - (encoded.length % 4); length >= lengthMin; length -= 4) {
    const name = tryDecrypt(keys, parentId, encoded.slice(0, length));
    if (name !== undefined) return { name, conflictSuffix: stem.slice(length) };
  }
  return undefined;
}

function tryDecrypt(keys: MasterKeys, parentId: string, encoded: string): string | undefined {
  try {
    const bytes = aessiv(sivKeyOf(keys), encoder.encode(parentId)).decrypt(base64url.decode(encoded));
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch (thrown) {
    // The libraries report invalid Base64, a wrong tag and invalid UTF-8 with errors that have no code.
    if (thrown instanceof Error) return undefined;
    throw thrown;
  }
}

function sivKeyOf({ macKey, encryptionKey }: MasterKeys): Uint8Array {
  return Uint8Array.of(...macKey, ...encryptionKey);
}
