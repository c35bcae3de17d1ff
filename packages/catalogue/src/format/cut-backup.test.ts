import { concatBytes, dataFormat, encodeUtf8, equalBytes, toHex } from "@holdfast/base";
import { expect, test } from "vitest";
import { cutBackup, encodeBackupRecord } from "./cut-backup.ts";
import { readBackup } from "./read-backup.ts";
import { RowWriter } from "./snapshot-rows.ts";

const names = Array.from({ length: 3000 }, (_, at) => `file ${at}`);

async function* backupOf(keys: readonly string[]) {
  yield encodeBackupRecord({ case: "header", value: { format: dataFormat } });
  const writer = new RowWriter();
  for (const key of keys) {
    writer.add(encodeUtf8(key), new Uint8Array(key.endsWith("0") ? 0 : 100));
    if (writer.bytes > 10_000 || key === keys.at(-1)) yield encodeBackupRecord({ case: "rows", value: writer.take() });
  }
}

const cut = (keys: readonly string[], secret = "secret") => cutBackup(backupOf(keys), encodeUtf8(secret), 4096);

async function collect(stream: AsyncIterable<Uint8Array>): Promise<Uint8Array[]> {
  const pieces = [];
  for await (const piece of stream) pieces.push(piece);
  return pieces;
}

test("the blocks of a backup contain the same rows", async () => {
  const rowsOf = async (content: AsyncIterable<Uint8Array>) =>
    concatBytes(await collect((await readBackup(content)).pieces));
  expect(equalBytes(await rowsOf(cut(names)), await rowsOf(backupOf(names)))).toBe(true);
});

test("a new row changes one block, and another secret changes the cuts", async () => {
  const known = new Set((await collect(cut(names))).map((block) => toHex(block)));
  const countNew = async (blocks: AsyncIterable<Uint8Array>) =>
    (await collect(blocks)).filter((block) => !known.has(toHex(block))).length;
  expect(await countNew(cut(names.toSpliced(100, 0, "new")))).toBe(1);
  expect(await countNew(cut(names, "another"))).toBeGreaterThan(50);
});
