#!/usr/bin/env bash
# Guess: @helia/unixfs and the importer that it is built on give a file the same content id with their defaults.
# Seen:  @helia/unixfs 8.0.7 and ipfs-car 3.1.0 agree. Used directly, ipfs-unixfs-importer 17.1.1 returns a different id for files
#        above 256 KiB, because it uses smaller chunks. All three agree on smaller files.
# So:    content ids are comparable only if the chunking settings are the same. Tests with small files hide this.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund @helia/unixfs@8.0.7 ipfs-car@3.1.0 ipfs-unixfs-importer@17.1.1 blockstore-core@7.0.1

cat > name.mjs <<'JS'
import { unixfs } from "@helia/unixfs";
import { MemoryBlockstore } from "blockstore-core";
import { createFileEncoderStream } from "ipfs-car";
import { importer } from "ipfs-unixfs-importer";
for (const length of [262_144, 262_145]) {
  const content = new Uint8Array(length).fill(7);
  const byHelia = await unixfs({ blockstore: new MemoryBlockstore() }).addBytes(content);
  let byCar;
  await createFileEncoderStream(new Blob([content])).pipeTo(new WritableStream({ write: (block) => void (byCar = block.cid) }));
  let byImporter;
  for await (const entry of importer([{ content }], new MemoryBlockstore())) byImporter = entry.cid;
  console.log(length, "bytes: ipfs-car", byCar.equals(byHelia), "importer", byImporter.equals(byHelia));
}
JS
node name.mjs | tee seen
diff seen - <<'SEEN'
262144 bytes: ipfs-car true importer true
262145 bytes: ipfs-car true importer false
SEEN
