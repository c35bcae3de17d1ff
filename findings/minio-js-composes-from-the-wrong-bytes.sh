#!/usr/bin/env bash
# Guess: MinIO's clients copy the bytes that were asked for when they compose an object from ranges on the server.
# Seen:  minio 7.2.20 (Python) does. minio 8.0.7 (npm) reports success and copies other bytes. With one small range it copies the
#        whole object. With two ranges the lengths are right, but each is taken from byte 0.
# So:    a file that is cut or patched this way is wrong, even if its size is right. The client requests the wrong bytes, so no
#        server can prevent it. From JavaScript, send UploadPartCopy with the range yourself.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund minio@8.0.7
python3 -m venv python && python/bin/pip install --quiet minio==7.2.20
python3 -m venv server && server/bin/pip install --quiet 'moto[s3]==5.2.7' flask==3.1.3 flask-cors==6.0.5

export AWS_ENDPOINT_URL=http://127.0.0.1:28092 AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test AWS_REGION=us-east-1
server/bin/moto_server --host 127.0.0.1 --port 28092 >/dev/null 2>&1 &
curl --silent --fail --retry 60 --retry-connrefused --retry-delay 1 --output /dev/null --request PUT "$AWS_ENDPOINT_URL/files"

cat > compose.mjs <<'JS'
import { text } from "node:stream/consumers";
import { Client, CopyDestinationOptions, CopySourceOptions } from "minio";
const client = new Client({ endPoint: "127.0.0.1", port: 28092, useSSL: false, region: "us-east-1", accessKey: "test", secretKey: "test" });
await client.putObject("files", "large", Buffer.alloc(6_000_000, "-"));
await client.putObject("files", "letters", "abcdefghij");
const range = (name, Start, End) => new CopySourceOptions({ Bucket: "files", Object: name, MatchRange: true, Start, End });
const cde = range("letters", 2, 4);
for (const sources of [[cde], [range("large", 0, 5_999_999), cde]]) {
  await client.composeObject(new CopyDestinationOptions({ Bucket: "files", Object: "result" }), sources);
  const result = await text(await client.getObject("files", "result"));
  console.log(`npm, ${sources.length}: ${result.length} bytes, ending in ${result.slice(-10)}`);
}
JS
cat > compose.py <<'PYTHON'
from minio import Minio
from minio.commonconfig import ComposeSource
client = Minio("127.0.0.1:28092", "test", "test", secure=False, region="us-east-1")
cde = ComposeSource("files", "letters", offset=2, length=3)
for sources in ([cde], [ComposeSource("files", "large", offset=0, length=6_000_000), cde]):
    client.compose_object("files", "result", sources)
    result = client.get_object("files", "result").read().decode()
    print(f"Python, {len(sources)}: {len(result)} bytes, ending in {result[-10:]}")
PYTHON
{
  node compose.mjs
  python/bin/python compose.py
} | tee seen
diff seen - <<'SEEN'
npm, 1: 10 bytes, ending in abcdefghij
npm, 2: 6000003 bytes, ending in -------abc
Python, 1: 3 bytes, ending in cde
Python, 2: 6000003 bytes, ending in -------cde
SEEN
