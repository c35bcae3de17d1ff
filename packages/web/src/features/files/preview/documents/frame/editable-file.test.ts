import { blankDocumentBytes } from "@docx-editor.dev/core";
import { readOoxmlPackage } from "@docx-editor.dev/core/store";
import { strFromU8, strToU8, unzipSync, zipSync } from "fflate";
import { expect, test } from "vitest";
import { editorProblemOf, toEditableFile } from "./editable-file.ts";

test.each(["PreserveAttributes", "PreserveElements"])("a document from Word for Mac with %s opens", (name) => {
  const parts = unzipSync(blankDocumentBytes());
  const added = `xmlns:mv="urn:mac" xmlns:ve="http://schemas.openxmlformats.org/markup-compatibility/2006" ve:Ignorable="mv" ve:${name}="mv:*"`;
  const xml = strFromU8(parts["word/document.xml"] ?? new Uint8Array()).replace("<w:document ", `$&${added} `);
  const file = zipSync({ ...parts, "word/document.xml": strToU8(xml) });
  // If this fails after an upgrade, the library no longer needs our help.
  expect(readOoxmlPackage(file).ok).toBe(false);
  expect(readOoxmlPackage(new Uint8Array(toEditableFile(file.buffer as ArrayBuffer))).ok).toBe(true);
});

test.each([
  [[0xd0, 0xcf, 0x11, 0xe0], "open.zip-corrupt", "locked"],
  [[0x50, 0x4b], "open.zip-corrupt", "damaged"],
  [[0x50, 0x4b], "open.xml-depth-limit", "tooLarge"],
  [[0x50, 0x4b], "open.xml-malformed", "unknown"],
])("a file that begins with %j and fails with %s is %s", (bytes, code, expected) => {
  expect(editorProblemOf(Uint8Array.from(bytes).buffer, code)).toBe(expected);
});
