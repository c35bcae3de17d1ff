/** The blocks of scheduled backups and of bases (docs/reference/formats/backup.md#blocks). */
import { createCipheriv, createHash, createHmac, hkdfSync } from "node:crypto";
import { equalBytes, plainBytes } from "@holdfast/base";
import { cutBackup, encodeBackupRecord } from "@holdfast/catalogue/format";
import type { BackupBlock, BackupHeader } from "@holdfast/proto/master/v1/backup";

/** The average size of a block. Each block is a file, so blocks are larger than in an off-site backup. */
const blockBytes = 32 * 1024;

/**
 * Yields the encrypted blocks of a backup, and then the pieces of `metadata.age`, which `encrypt` creates from the
 * header and the list of blocks. The same rows, secrets and recipient always give the same blocks.
 */
export async function* splitBackup(
  content: AsyncIterable<Uint8Array>,
  { authority, joinSecret, recipient }: Pick<BackupHeader, "authority" | "joinSecret"> & { readonly recipient: string },
  encrypt: (records: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>,
): AsyncGenerator<{ readonly data: Uint8Array; readonly isBlock: boolean }> {
  const secret = Buffer.from(hkdfSync("sha256", authority.trim() + joinSecret, recipient, "holdfast blocks 1", 32));
  const records: Uint8Array[] = [];
  for await (const record of cutBackup(content, secret, blockBytes)) {
    const isHeader = records.length === 0;
    if (isHeader) {
      records.push(record);
      continue;
    }
    // The key depends on the content, so the secrets in an older backup are not enough to decrypt a block.
    const key = createHmac("sha256", secret).update(record).digest();
    const data = applyCipher(key, record);
    records.push(encodeBackupRecord({ case: "block", value: { sha256: sha256Of(data), key } }));
    yield { data, isBlock: true };
  }
  async function* listed(): AsyncGenerator<Uint8Array> {
    yield* records;
  }
  for await (const data of encrypt(listed())) yield { data, isBlock: false };
}

/** Returns the record in a block's file, or undefined if the file is damaged or forged. */
export function decryptBlock({ sha256, key }: BackupBlock, stored: Uint8Array): Uint8Array | undefined {
  return equalBytes(sha256Of(stored), sha256) ? applyCipher(key, stored) : undefined;
}

/** Encrypts or decrypts. The counter can start at 0, because a key is never used for other content. */
function applyCipher(key: Uint8Array, bytes: Uint8Array): Uint8Array {
  return plainBytes(createCipheriv("aes-256-ctr", key, new Uint8Array(16)).update(bytes));
}

function sha256Of(bytes: Uint8Array): Uint8Array {
  return createHash("sha256").update(bytes).digest();
}
