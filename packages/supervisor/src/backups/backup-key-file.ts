import { readFile } from "node:fs/promises";
import { HoldfastError, isSystemError } from "@holdfast/base";
import { saveFile, toDiskError } from "@holdfast/runtime/node";

/** The file with the private key that decrypts backups. Administrators are asked to move it off the machine. */
export class BackupKeyFile {
  readonly path: string;
  /** The result of the last check, which is reused while the file's content stays the same. */
  #checked: { readonly text: string; readonly isDamaged: boolean } | undefined;

  constructor(path: string) {
    this.path = path;
  }

  /** Returns the public key, after creating the file if it does not exist. Throws `dataLoss` if the file is damaged. */
  async readOrCreate(): Promise<string> {
    const age = await import("age-encryption");
    const recipient = await recipientOf(await saveFile(this.path, async () => `${await age.generateIdentity()}\n`));
    if (recipient !== undefined) return recipient;
    throw new HoldfastError("dataLoss", `${this.path} is damaged. Delete it, and Holdfast will create a new key.`);
  }

  /** Checks the file for damage, because an administrator who saves a damaged key could never decrypt the backups. */
  async isDamaged(): Promise<boolean> {
    let text: string;
    try {
      text = await readFile(this.path, "utf8");
    } catch (error) {
      if (!isSystemError(error)) throw error;
      // The file does not count as damaged if it has been moved away, if only the administrator may read it, or if the
      // system is temporarily out of resources.
      return !["ENOENT", "EACCES"].includes(error.code) && toDiskError("read", error).kind !== "tooBusy";
    }
    if (text !== this.#checked?.text) this.#checked = { text, isDamaged: (await recipientOf(text)) === undefined };
    return this.#checked.isDamaged;
  }
}

/** Returns the public key for a key file's content, or undefined if the key's built-in checksum shows damage. */
async function recipientOf(keyText: string): Promise<string | undefined> {
  const age = await import("age-encryption");
  try {
    return await age.identityToRecipient(/^AGE-SECRET-KEY-\S+/m.exec(keyText)?.[0] ?? "");
  } catch {
    // The library throws a plain error for a malformed key.
    return undefined;
  }
}
