#!/usr/bin/env bash
# Guess: a library that shows S3 as folders leaves `users/10` alone when it deletes, renames or mirrors the folder `users/1`.
# Seen:  three do not, and none raises an error. flydrive 2.1.0 deletes `users/10` too, even when given `users/1/` with the slash.
#        Its driver for disks keeps it. s3path 0.6.5 deletes it in `rmdir`, and renaming `users/1` to `users/7` turns it into
#        `users/70`. s3-sync-client 4.3.1 with `del` deletes it, unless the target ends in a slash.
# So:    over S3, these libraries destroy sibling folders that share a name prefix. The server sees only ordinary requests and
#        cannot detect this. Files that are deleted through our S3 API must go to the trash.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund node@24.11.1 flydrive@2.1.0 s3-sync-client@4.3.1 \
  @aws-sdk/client-s3@3.1194.0 @aws-sdk/s3-request-presigner@3.1184.0
python3 -m venv python && python/bin/pip install --quiet s3path==0.6.5 boto3==1.45.8 smart_open==10.0.6
python3 -m venv server && server/bin/pip install --quiet 'moto[s3]==5.2.7' flask==3.1.3 flask-cors==6.0.5

export AWS_ENDPOINT_URL=http://127.0.0.1:28091 AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test AWS_REGION=us-east-1
server/bin/moto_server --host 127.0.0.1 --port 28091 >/dev/null 2>&1 &
curl --silent --fail --retry 60 --retry-connrefused --retry-delay 1 --output /dev/null --request PUT "$AWS_ENDPOINT_URL/files"

cat > folders.mjs <<'JS'
import { mkdirSync, writeFileSync } from "node:fs";
import { S3Client } from "@aws-sdk/client-s3";
import { Disk } from "flydrive";
import { FSDriver } from "flydrive/drivers/fs";
import { S3Driver } from "flydrive/drivers/s3";
import { S3SyncClient } from "s3-sync-client";
const client = new S3Client({ forcePathStyle: true });
const s3 = new Disk(new S3Driver({ client, bucket: "files", visibility: "private" }));
const disk = new Disk(new FSDriver({ location: `${process.cwd()}/disk`, visibility: "private" }));
const mirror = (target) => new S3SyncClient({ client }).sync("source", target, { del: true });
async function attempt(name, store, action) {
  await store.put("users/1/a.txt", "a");
  await store.put("users/10/b.txt", "b");
  await action();
  console.log(`${name}: users/10 is`, (await store.exists("users/10/b.txt")) ? "kept" : "gone");
}
mkdirSync("source");
writeFileSync("source/a.txt", "a");
await attempt("flydrive, disk, deleteAll users/1/", disk, () => disk.deleteAll("users/1/"));
await attempt("flydrive, S3, deleteAll users/1/", s3, () => s3.deleteAll("users/1/"));
await attempt("s3-sync-client to users/1", s3, () => mirror("s3://files/users/1"));
await attempt("s3-sync-client to users/1/", s3, () => mirror("s3://files/users/1/"));
JS
cat > folders.py <<'PYTHON'
import boto3
from s3path import S3Path
s3 = boto3.client("s3")
def attempt(name, action):
    for key in ("users/1/a.txt", "users/10/b.txt"):
        s3.put_object(Bucket="files", Key=key, Body=b"x")
    action(S3Path("/files/users/1/"))
    print(f"{name}:", [entry["Key"] for entry in s3.list_objects_v2(Bucket="files").get("Contents", [])])
attempt("s3path, rmdir users/1/", lambda folder: folder.rmdir())
attempt("s3path, rename users/1/ to users/7/", lambda folder: folder.rename("/files/users/7/"))
PYTHON
{
  node_modules/.bin/node folders.mjs
  python/bin/python folders.py
} | tee seen
diff seen - <<'SEEN'
flydrive, disk, deleteAll users/1/: users/10 is kept
flydrive, S3, deleteAll users/1/: users/10 is gone
s3-sync-client to users/1: users/10 is gone
s3-sync-client to users/1/: users/10 is kept
s3path, rmdir users/1/: []
s3path, rename users/1/ to users/7/: ['users/7/a.txt', 'users/70/b.txt']
SEEN
