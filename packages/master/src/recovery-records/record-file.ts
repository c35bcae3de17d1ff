import { createCipheriv, createDecipheriv, hkdfSync } from "node:crypto";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { concatBytes } from "@holdfast/base";
import { LabelsSchema, type Label } from "@holdfast/proto/machines/v1/machines";
import type { Random } from "@holdfast/runtime";

const lengthBytes = 4;
const nonceBytes = 12;
const tagBytes = 16;

function keyOf(joinSecret: string): Uint8Array {
  return new Uint8Array(hkdfSync("sha256", joinSecret, "", "holdfast labels 1", 32));
}

/**
 * Encrypts a group of recovery records as one unit, in the format that docs/reference/formats/recovery-records.md
 * describes.
 */
export function encryptRecoveryRecords(labels: Label[], joinSecret: string, random: Random): Uint8Array {
  const nonce = random.bytes(nonceBytes);
  const cipher = createCipheriv("aes-256-gcm", keyOf(joinSecret), nonce);
  const encrypted = cipher.update(toBinary(LabelsSchema, create(LabelsSchema, { labels })));
  const record = concatBytes([new Uint8Array(lengthBytes), nonce, encrypted, cipher.final(), cipher.getAuthTag()]);
  new DataView(record.buffer, record.byteOffset).setUint32(0, record.length - lengthBytes);
  return record;
}

/**
 * Reads a file of recovery records. Yields undefined for a damaged or truncated record, and then continues with the
 * next record. If a record's length field is damaged, the rest of the file is treated as damaged too.
 */
export async function* decryptRecoveryRecords(
  file: AsyncIterable<Uint8Array>,
  joinSecret: string,
): AsyncGenerator<Label | undefined> {
  const key = keyOf(joinSecret);
  let rest: Uint8Array = new Uint8Array();
  for await (const piece of file) {
    rest = concatBytes([rest, piece]);
    while (rest.length >= lengthBytes) {
      const end = lengthBytes + new DataView(rest.buffer, rest.byteOffset).getUint32(0);
      if (rest.length < end) break;
      yield* openRecord(rest.subarray(lengthBytes, end), key) ?? [undefined];
      rest = rest.subarray(end);
    }
  }
  if (rest.length > 0) yield undefined;
}

function openRecord(ciphertext: Uint8Array, key: Uint8Array): readonly Label[] | undefined {
  try {
    const nonce = ciphertext.subarray(0, nonceBytes);
    const decipher = createDecipheriv("aes-256-gcm", key, nonce, { authTagLength: tagBytes });
    decipher.setAuthTag(ciphertext.subarray(-tagBytes));
    const plaintext = concatBytes([decipher.update(ciphertext.subarray(nonceBytes, -tagBytes)), decipher.final()]);
    return fromBinary(LabelsSchema, plaintext).labels;
  } catch {
    // The record is damaged, or was encrypted with another key. The caller counts it as damaged.
    return undefined;
  }
}
