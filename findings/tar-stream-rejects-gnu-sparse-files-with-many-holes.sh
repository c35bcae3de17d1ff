#!/usr/bin/env bash
# Guess: tar-stream reports an entry of a type that it does not know, and then continues with the next entry.
# Seen:  tar-stream 3.2.2 does so for a file from `tar --sparse` with three regions of data. With eight regions, GNU tar adds
#        a block to the header. tar-stream takes it for content, and then calls the valid archive corrupted.
# So:    "Invalid tar header" after an entry of an unknown type is no proof of damage. Holdfast names the sparse file as the cause.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund tar-stream@3.2.2

cat > read.mjs <<'JS'
import { createReadStream } from "node:fs";
import { extract } from "tar-stream";
const seen = [];
try {
  for await (const entry of createReadStream("disk.tar").pipe(extract())) {
    seen.push(entry.header.name);
    entry.resume();
  }
} catch (error) {
  seen.push(error.message.split(".")[0]);
}
console.log(seen.join(", "));
JS
echo text > next.txt
for count in 3 8; do
  rm -f disk.img
  for _ in $(seq "$count"); do
    truncate -s +1M disk.img
    head -c 4096 /dev/zero | tr '\0' x >> disk.img
  done
  tar --sparse --format=gnu -cf disk.tar disk.img next.txt
  tar --compare -f disk.tar
  echo "$count regions: $(node read.mjs)"
done | tee seen
diff seen - <<'SEEN'
3 regions: disk.img, next.txt
8 regions: disk.img, Invalid tar header
SEEN
