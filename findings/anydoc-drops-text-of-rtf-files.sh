#!/usr/bin/env bash
# Guess: an RTF reader returns all the text of a document.
# Seen:  anydoc 0.2.4 omits headers and footers. It also treats `\*` in the middle of a group, which OpenOffice wrote before each
#        character style, as the start of content to skip. The rest of the group is lost without an error.
# So:    such a file appears empty. Replace these control words with unknown ones before parsing.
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
