#!/usr/bin/env bash
# Guess: a WebDAV server answers 412 when a copy or move must not overwrite and the name is taken, and the client throws.
# Seen:  Nephele 1.0.0-alpha.67 answers 207 and puts the 412 in the body. The client webdav 5.11.0 (npm) takes that for success,
#        though nothing was copied or moved. With WsgiDAV 4.4.1, which answers 412, it throws.
# So:    a program that copies a file and then deletes the original loses the file. Our WebDAV server must report the failure of a
#        single file in the status line, and use 207 only for failures inside a folder.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund webdav@5.11.0 express@5.3.0 nephele@1.0.0-alpha.67 \
  @nephele/adapter-file-system@1.0.0-alpha.61 @nephele/authenticator-none@1.0.0-alpha.61
python3 -m venv python && python/bin/pip install --quiet wsgidav==4.4.1 cheroot==11.1.2

mkdir files
printf new > files/draft.txt
printf old > files/final.txt
cat > server.mjs <<'JS'
import Adapter from "@nephele/adapter-file-system";
import Authenticator from "@nephele/authenticator-none";
import express from "express";
import nephele from "nephele";
const adapter = new Adapter({ root: `${process.cwd()}/files` });
express().use(nephele({ adapter, authenticator: new Authenticator() })).listen(28094, "127.0.0.1");
JS
cat > client.mjs <<'JS'
import { readFileSync } from "node:fs";
import { createClient } from "webdav";
for (const method of ["copyFile", "moveFile"]) {
  const outcome = await createClient(process.argv[2])[method]("/draft.txt", "/final.txt", { overwrite: false })
    .then(() => "success", (error) => `throws ${error.status}`);
  console.log(`  ${method}: ${outcome}, final.txt is ${readFileSync("files/final.txt")}`);
}
JS
node server.mjs &
python/bin/wsgidav --host 127.0.0.1 --port 28095 --root files --auth anonymous --quiet &

for server in nephele:28094 wsgidav:28095; do
  address=http://127.0.0.1:${server#*:}
  curl --silent --retry 60 --retry-connrefused --retry-delay 1 --output /dev/null --write-out "${server%:*}: %{http_code}\n" \
    --request COPY --header 'Overwrite: F' --header "Destination: $address/final.txt" "$address/draft.txt"
  node client.mjs "$address"
done | tee seen
diff seen - <<'SEEN'
nephele: 207
  copyFile: success, final.txt is old
  moveFile: success, final.txt is old
wsgidav: 412
  copyFile: throws 412, final.txt is old
  moveFile: throws 412, final.txt is old
SEEN
