#!/usr/bin/env bash
# Guess: the tus project's own client and server can complete a plain upload together.
# Seen:  tuspy 1.1.0 without metadata sends an empty `Upload-Metadata` header, and @tus/server 2.4.5 answers 400. With any
#        metadata, the same upload passes.
# So:    our tus server, if we build one, must treat an empty header as absent.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund @tus/server@2.4.5 @tus/file-store@2.1.1
python3 -m venv python && python/bin/pip install --quiet tuspy==1.1.0

cat > upload.py <<'PYTHON'
import sys
from tusclient.client import TusClient
from tusclient.exceptions import TusCommunicationError
for metadata in (None, {"filename": "notes.txt"}):
    try:
        uploader = TusClient(sys.argv[1]).uploader("notes.txt", metadata=metadata)
        uploader.upload()
        print("metadata:", metadata, "->", uploader.offset, "bytes stored")
    except TusCommunicationError as error:
        print("metadata:", metadata, "->", error.status_code)
PYTHON
printf 'twelve bytes' > notes.txt

cat > server.mjs <<'JS'
import { spawn } from "node:child_process";
import { mkdirSync } from "node:fs";
import http from "node:http";
import { FileStore } from "@tus/file-store";
import { Server } from "@tus/server";
mkdirSync("stored");
const tus = new Server({ path: "/files", datastore: new FileStore({ directory: "stored" }) });
const server = http.createServer((request, response) => tus.handle(request, response));
server.listen(0, "127.0.0.1", () => {
  const address = `http://127.0.0.1:${server.address().port}/files`;
  spawn("python/bin/python", ["upload.py", address], { stdio: "inherit" }).on("exit", (code) => process.exit(code));
});
JS
node server.mjs | tee seen
diff seen - <<'SEEN'
metadata: None -> 400
metadata: {'filename': 'notes.txt'} -> 12 bytes stored
SEEN
