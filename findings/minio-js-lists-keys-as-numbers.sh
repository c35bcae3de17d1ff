#!/usr/bin/env bash
# Guess: an S3 client lists the keys that the server has sent.
# Seen:  listObjectsV2 of minio 8.0.7 (npm) changes keys that look like numbers: "007" is listed as "7", and "1.10" as "1.1".
# So:    a program that reads or deletes what it has listed misses these objects, or hits others. The server's answer is right.
#        Give such keys a prefix or an extension, or list with AWS's SDK.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund minio@8.0.7 fast-xml-parser@5.12.2

cat > list.mjs <<'JS'
import { once } from "node:events";
import { createServer } from "node:http";
import { Client } from "minio";
const keys = ["007", "007.txt", "1.10"];
const rest = '<LastModified>2026-01-01T00:00:00.000Z</LastModified><ETag>"a"</ETag><Size>1</Size>';
const contents = keys.map((key) => `<Contents><Key>${key}</Key>${rest}</Contents>`).join("");
const server = createServer((_, response) =>
  response.end(`<ListBucketResult><IsTruncated>false</IsTruncated>${contents}</ListBucketResult>`),
).listen(0, "127.0.0.1");
await once(server, "listening");
const { port } = server.address();
const client = new Client({ endPoint: "127.0.0.1", port, useSSL: false, region: "us-east-1", accessKey: "test", secretKey: "test" });
console.log("sent:", ...keys);
console.log("listed:", ...(await client.listObjectsV2("files").toArray()).map(({ name }) => name));
process.exit();
JS
node list.mjs | tee seen
diff seen - <<'SEEN'
sent: 007 007.txt 1.10
listed: 7 007.txt 1.1
SEEN
