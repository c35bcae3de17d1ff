import { gzipSync } from "node:zlib";
import { encodeText, type Encoding } from "@holdfast/text";
import { expect, test } from "vitest";
import { fileInMemory } from "../decoders/source-file.ts";
import { zipOf } from "../testing/documents.ts";
import { tarOf } from "../testing/tar-archives.ts";
import { listArchive } from "./archive-contents.ts";

const list = (zip: Uint8Array) => listArchive(fileInMemory("", zip));

test("a zip is listed by its directory alone, also if it has a password", async () => {
  const zip = zipOf({ "a/": "", "a\\film": Buffer.alloc(5_000_000) }, { flags: 1, isStored: true });
  const file = fileInMemory("", zip);
  let readBytes = 0;
  const contents = await listArchive({
    ...file,
    read: (range) => ((readBytes += range.lengthBytes), file.read(range)),
  });
  expect(contents).toMatchObject({
    entries: [
      { path: "a", isFolder: true },
      { path: "a/film", isFolder: false, sizeBytes: 5_000_000, isLocked: true, modifiedAt: "2024-03-05T14:30:00" },
    ],
    isTruncated: false,
  });
  expect(readBytes).toBeLessThan(200_000);
  expect(await list(zipOf({}))).toEqual({ entries: [], isTruncated: false });
});

test("a zip may follow other bytes, and another format under its name is not damaged", async () => {
  const joined = Buffer.concat([Buffer.alloc(100), zipOf({ a: "words" })]);
  expect(await listArchive(fileInMemory("a.zip", joined))).toMatchObject({ entries: [{ path: "a", sizeBytes: 5 }] });
  await expect(listArchive(fileInMemory("a.zip", Buffer.from("Rar!")))).rejects.toMatchObject({ reason: "unknown" });
});

test("names are read in the encoding of the machine that wrote them", async () => {
  const pathOf = async (name: string) => (await list(zipOf({ [name]: "" })))?.entries[0]?.path;
  expect(await pathOf("Gr\x94\xe1e f\x81r M\x84rz.txt")).toBe("Größe für März.txt");
  expect(await pathOf("Zdj\xa9cia z wakacji/\xbe\xa2\x88ty.jpg")).toBe("Zdjęcia z wakacji/żółty.jpg");
  expect(await pathOf("P\xfd\xa1loha ke smlouv\xd8.pdf")).toBe("Příloha ke smlouvě.pdf");
  expect(await pathOf("S\xc7O PAULO n\xa7 1 A\xa5O 20m\xfd a\x87o.pdf")).toBe("SÃO PAULO nº 1 AÑO 20m² aço.pdf");
  const names: [Encoding, string][] = [
    ["utf-8", "Größe 東京.txt"],
    ["windows-1252", "Größe für März.txt"],
    ["ibm866", "Документы/Отчет за январь.doc"],
    ["shift_jis", "新しいフォルダ/会議の資料.xls"],
    ["gb18030", "新建文件夹/会议记录和工作计划.doc"],
  ];
  for (const [encoding, name] of names)
    expect(await pathOf(Buffer.from(encodeText(name, encoding) ?? []).toString("latin1"))).toBe(name);
});

test("a long list is cut and says so, whatever number of entries the zip states", async () => {
  const zip = zipOf(Object.fromEntries(Array.from({ length: 10_001 }, (_, index) => [`f${index}`, ""])), {
    isStored: true,
  });
  zip.writeUInt32LE(0x0004_0004, zip.length - 14);
  const contents = await list(zip);
  expect([contents?.entries.length, contents?.isTruncated]).toEqual([10_000, true]);
});

test("a compressed tar archive is listed too", async () => {
  const tgz = gzipSync(await tarOf({ "./": { type: "directory" }, "./a/": { type: "directory" }, "./a/b": "words" }));
  expect(await listArchive(fileInMemory("a.tgz", tgz))).toEqual({
    entries: [
      { path: "a", isFolder: true, sizeBytes: 0, isLocked: false, modifiedAt: "2020-02-03T04:05:06" },
      { path: "a/b", isFolder: false, sizeBytes: 5, isLocked: false, modifiedAt: "2020-02-03T04:05:06" },
    ],
    isTruncated: false,
  });
  await expect(listArchive(fileInMemory("a.tgz", tgz.subarray(0, -9)))).rejects.toMatchObject({ reason: "damaged" });
});
