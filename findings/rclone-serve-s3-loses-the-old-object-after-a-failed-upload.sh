#!/usr/bin/env bash
# Guess: an S3 upload is atomic. If the connection breaks before the end, the object keeps its previous content.
# Seen:  `rclone serve s3` 1.73.3, with its default options and a local folder, writes over the existing file while it
#        receives the upload, and deletes the file when the upload fails. The key then has neither the old nor the new content.
# So:    Holdfast never overwrites a file of an off-site backup, so it can use this server. Do not use the server for tools
#        that update files in place, and do not copy a backup over an existing one through it.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/server" --channel conda-forge rclone=1.73.3 >/dev/null

mkdir -p data/backups
server/bin/rclone serve s3 --config '' --addr 127.0.0.1:24131 data 2>log &
curl --silent --retry 60 --retry-connrefused --retry-delay 1 --output /dev/null http://127.0.0.1:24131
url=http://127.0.0.1:24131/backups/index
status() { curl --silent --output /dev/null --write-out '%{http_code}' "$@"; }

echo 'the previous content' > old
head -c 10M /dev/zero > new
{
  echo "the first upload: $(status --upload-file old $url)"
  echo "the object: $(curl --silent $url)"
  curl --silent --limit-rate 100K --max-time 5 --upload-file new $url || echo "the second upload times out: curl exits with $?"
  for _ in $(seq 100); do [ -e data/backups/index ] && sleep 0.1; done
  echo "the object: $(status $url)"
  echo "files in the bucket: $(find data/backups -type f | wc -l)"
} | tee seen
diff seen - <<'SEEN'
the first upload: 200
the object: the previous content
the second upload times out: curl exits with 28
the object: 404
files in the bucket: 0
SEEN
