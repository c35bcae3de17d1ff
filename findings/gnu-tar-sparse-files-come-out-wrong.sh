#!/usr/bin/env bash
# Guess: a tar reader either extracts a GNU sparse file correctly or refuses it.
# Seen:  for a 3 MiB file from `tar --sparse --format=pax`, 7-Zip 26.02 and tar-stream 3.3.0 extract 8,704 bytes under another
#        name ("GNUSparseFile...") without an error. tar 8.1.9 (npm) skips the file with a warning event. bsdtar and Python
#        extract it correctly.
# So:    these readers lose disk images in such archives. A preview of tar archives must handle GNU.sparse.*.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund tar@8.1.9 tar-stream@3.3.0
apt-get install -y -qq 7zip=22.01+really26.02+dfsg-0+deb12u1 libarchive-tools=3.6.2-1+deb12u5 >/dev/null

printf head > disk.img
truncate -s 1M disk.img
printf tail >> disk.img
truncate -s 3M disk.img
tar --sparse --format=pax -cf disk.tar disk.img

cat > read.mjs <<'JS'
import { createReadStream, mkdirSync, readdirSync } from "node:fs";
import * as tar from "tar";
import { extract } from "tar-stream";
mkdirSync("npm-tar");
const warnings = [];
await tar.x({ file: "disk.tar", cwd: "npm-tar", onwarn: (code) => warnings.push(code) });
console.log("tar:", readdirSync("npm-tar").length, "files,", warnings.join());
for await (const entry of createReadStream("disk.tar").pipe(extract())) {
  let length = 0;
  for await (const piece of entry) length += piece.length;
  console.log("tar-stream:", length, "bytes");
}
JS
{
  node read.mjs
  echo "7-Zip: $(7zz x -so disk.tar | wc -c) bytes"
  echo "bsdtar: $(bsdtar -xOf disk.tar | wc -c) bytes"
  echo "Python: $(python3 -c 'import tarfile; print(tarfile.open("disk.tar").getmembers()[0].size)') bytes"
} | tee seen
diff seen - <<'SEEN'
tar: 0 files, TAR_ENTRY_UNSUPPORTED
tar-stream: 8704 bytes
7-Zip: 8704 bytes
bsdtar: 3145728 bytes
Python: 3145728 bytes
SEEN
