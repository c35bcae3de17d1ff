#!/usr/bin/env bash
# Guess: every library decompresses all members of a gzip file (concatenated logs, bgzip), as gunzip does.
# Seen:  `gunzipSync` in fflate 0.8.4 returns only the first member, without an error, although its `Gunzip` stream returns all
#        members. DecompressionStream in Node 26 fails. pako 3.0.3 and node:zlib return everything.
# So:    a preview of compressed text in the web app must not use `gunzipSync` or DecompressionStream, or logs appear truncated.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund fflate@0.8.4 pako@3.0.3 node@26.10.0

for day in monday tuesday; do echo "$day" | gzip; done > log.gz
cat > read.mjs <<'JS'
import { readFileSync } from "node:fs";
import { gunzipSync as gunzipByNode } from "node:zlib";
import { Gunzip, gunzipSync } from "fflate";
import { ungzip } from "pako";
const log = readFileSync("log.gz");
function byStream() {
  const pieces = [];
  new Gunzip((piece) => pieces.push(piece)).push(log, true);
  return Buffer.concat(pieces);
}
async function byPlatform() {
  const content = new Blob([log]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Response(content).arrayBuffer();
}
const readers = { "fflate gunzipSync": gunzipSync, "fflate Gunzip": byStream, pako: ungzip, "node:zlib": gunzipByNode, DecompressionStream: byPlatform };
for (const [name, read] of Object.entries(readers)) {
  const text = await Promise.resolve(log).then(read).then((bytes) => Buffer.from(bytes).toString().trim().split("\n").join(), () => "refused");
  console.log(`${name}: ${text}`);
}
JS
node_modules/.bin/node read.mjs | tee seen
diff seen - <<'SEEN'
fflate gunzipSync: monday
fflate Gunzip: monday,tuesday
pako: monday,tuesday
node:zlib: monday,tuesday
DecompressionStream: refused
SEEN
