#!/usr/bin/env bash
# Guess: `replaceAllMatches` works in @docx-editor.dev/core, whose types declare and document that command.
# Seen:  version 2.35.0 refuses it as unsupported, although `replaceMatch` replaces the same match. 2.44.0 accepts it.
# So:    the Word editor's "Replace all" calls `replaceMatch` for each match. Use the command after an upgrade.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund old@npm:@docx-editor.dev/core@2.35.0 new@npm:@docx-editor.dev/core@2.44.0 \
  @happy-dom/global-registrator@21.0.4
grep -q "Replace EVERY match" node_modules/old/dist/*.d.ts

cat > replace.mjs <<'JS'
import assert from "node:assert";
import { GlobalRegistrator } from "@happy-dom/global-registrator";
GlobalRegistrator.register();
async function editorOf(library) {
  const { createDocxEditor, blankDocumentBytes } = await import(library);
  const container = document.body.appendChild(document.createElement("div"));
  const editor = createDocxEditor({ container, document: blankDocumentBytes() });
  await editor.save();
  assert(editor.exec({ type: "insertText", text: "one cat" }).ok);
  return editor;
}
const replaceAll = { type: "replaceAllMatches", query: "cat", text: "dog" };
const old = await editorOf("old");
assert.equal(old.exec(replaceAll).code, "unsupported");
assert(old.exec({ type: "replaceMatch", match: old.findMatches("cat")[0], text: "dog" }).ok);
assert((await editorOf("new")).exec(replaceAll).ok);
console.log("2.35.0 refused replaceAllMatches, which its types document and 2.44.0 accepts");
process.exit();
JS
node replace.mjs
