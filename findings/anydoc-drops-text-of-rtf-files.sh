#!/usr/bin/env bash
# Guess: a reader of RTF gives all of a letter's text.
# Seen:  anydoc 0.2.4 leaves out headers and footers. It also takes `\*` in the middle of a group, where OpenOffice wrote it
#        before each character style, for the start of something to skip: the rest of the group is lost. No error.
# So:    such a file seems empty. Turn these control words into unknown ones first.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund @firecrawl/anydoc-wasm@0.2.4

cat > read.mjs <<'JS'
import assert from "node:assert";
import { readFileSync } from "node:fs";
import { initSync, toMarkdownBytes } from "@firecrawl/anydoc-wasm";
initSync({ module: readFileSync("node_modules/@firecrawl/anydoc-wasm/anydoc_wasm_bg.wasm") });
const read = (body) => toMarkdownBytes(Buffer.from(String.raw`{\rtf1\ansi ${body}\par}`), "rtf").trim();
assert.equal(read(String.raw`{\i0\cs7\cf0 The whole letter}`), "The whole letter");
assert.equal(read(String.raw`{\i0\*\cs7\cf0 The whole letter}`), "");
assert.equal(read(String.raw`{\header Animal Hospital\par}Body`), "Body");
console.log("anydoc gave neither the styled text nor the header");
JS
node read.mjs
