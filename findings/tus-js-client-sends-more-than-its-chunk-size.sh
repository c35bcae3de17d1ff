#!/usr/bin/env bash
# Guess: `chunkSize` is the maximum size of a tus-js-client request.
# Seen:  if a stream emits larger buffers, version 4.3.1 sends each buffer whole: 5000 bytes in one request for a `chunkSize` of
#        2000. A Buffer source is split correctly.
# So:    `chunkSize` does not keep streams below a reverse proxy's body limit. Split the stream first.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund tus-js-client@4.3.1 @tus/server@2.4.5 @tus/file-store@2.1.1

cat > upload.mjs <<'JS'
import { mkdirSync } from "node:fs";
import http from "node:http";
import { Readable } from "node:stream";
import { FileStore } from "@tus/file-store";
import { Server } from "@tus/server";
import { Upload } from "tus-js-client";
mkdirSync("stored");
const tus = new Server({ path: "/files", datastore: new FileStore({ directory: "stored" }) });
const lengths = [];
const server = http.createServer((request, response) => {
  if (request.method === "PATCH") lengths.push(request.headers["content-length"]);
  tus.handle(request, response);
});
await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
const endpoint = `http://127.0.0.1:${server.address().port}/files`;
async function upload(title, body) {
  lengths.length = 0;
  await new Promise((onSuccess, onError) => {
    new Upload(body, { endpoint, chunkSize: 2000, uploadSize: 5000, onSuccess, onError }).start();
  });
  console.log(`${title}: ${lengths.join(", ")}`);
}
await upload("Buffer", Buffer.alloc(5000));
await upload("stream", Readable.from([Buffer.alloc(5000)]));
process.exit();
JS
node upload.mjs | tee seen
diff seen - <<'SEEN'
Buffer: 2000, 2000, 1000
stream: 5000
SEEN
