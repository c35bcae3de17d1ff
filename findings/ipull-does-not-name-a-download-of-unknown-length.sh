#!/usr/bin/env bash
# Guess: a successful download is saved under its final name, whether or not the server sent its length.
# Seen:  without Content-Length, ipull 4.0.3 fetches every byte and prints "Finished", but the file keeps its temporary name,
#        which ends in ".ipull". Nothing exists at the final path that it reports.
# So:    a script that downloads a folder as a streamed zip finds no file. Send the length whenever it can be computed.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund ipull@4.0.3

cat > fetch.mjs <<'JS'
import { once } from "node:events";
import { existsSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { setTimeout } from "node:timers/promises";
import { downloadFile } from "ipull";
const server = createServer((request, response) => {
  if (request.url === "/told") response.setHeader("Content-Length", 3_000_000);
  response.write(Buffer.alloc(3_000_000, "a"));
  response.end();
}).listen(0, "127.0.0.1");
await once(server, "listening");
for (const directory of ["told", "untold"]) {
  const url = `http://127.0.0.1:${server.address().port}/${directory}`;
  const job = await downloadFile({ url, directory, fileName: "photos.zip" });
  await job.download();
  await setTimeout(1000);
  const files = readdirSync(directory).map((name) => `${name} of ${statSync(`${directory}/${name}`).size} bytes`);
  const line = `${directory}: ${job.status.downloadStatus}, ${files}, final path exists: ${existsSync(job.finalFileAbsolutePath)}\n`;
  writeFileSync("seen", line, { flag: "a" });
}
process.exit();
JS
node fetch.mjs >/dev/null 2>&1
cat seen
diff seen - <<'SEEN'
told: Finished, photos.zip of 3000000 bytes, final path exists: true
untold: Finished, photos.zip.ipull of 3000000 bytes, final path exists: false
SEEN
