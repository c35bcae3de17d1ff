#!/usr/bin/env bash
# Guess: a library either writes a zip of 65,540 files correctly or refuses to write it.
# Seen:  JSZip 3.10.2 writes it without an error, but the file count overflows at 65,535 and is stored as 4. JSZip, zip.js and
#        Python find all the files, while fflate, yauzl and unzipper report four.
# So:    most files in a large zip from JSZip are invisible to those readers. Above 65,535 files, use a writer that supports Zip64
#        (yazl, fflate), and count the entries before you delete the originals.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund jszip@3.10.2 fflate@0.8.4 yauzl@3.4.0 unzipper@0.12.5 @zip.js/zip.js@2.25.1

cat > pack.mjs <<'JS'
import { writeFileSync } from "node:fs";
import { Uint8ArrayReader, ZipReader } from "@zip.js/zip.js";
import { unzipSync } from "fflate";
import JSZip from "jszip";
import { Open } from "unzipper";
import { fromBufferPromise } from "yauzl";
const zip = new JSZip();
for (let number = 1; number <= 65_540; number++) zip.file(`${number}.txt`, "photo");
const packed = await zip.generateAsync({ type: "nodebuffer" });
writeFileSync("photos.zip", packed);
console.log("JSZip:", Object.keys((await JSZip.loadAsync(packed)).files).length);
console.log("zip.js:", (await new ZipReader(new Uint8ArrayReader(packed)).getEntries()).length);
console.log("fflate:", Object.keys(unzipSync(packed)).length);
console.log("yauzl:", (await fromBufferPromise(packed)).entryCount);
console.log("unzipper:", (await Open.buffer(packed)).files.length);
JS
{
  node pack.mjs
  echo "Python: $(python3 -c 'import zipfile; print(len(zipfile.ZipFile("photos.zip").namelist()))')"
} | tee seen
diff seen - <<'SEEN'
JSZip: 65540
zip.js: 65540
fflate: 4
yauzl: 4
unzipper: 4
Python: 65540
SEEN
