#!/usr/bin/env bash
# Guess: the pages of an S3 listing together contain every key that begins with the prefix, whatever their size.
# Seen:  if the prefix is the path of a folder without the final slash, and a page ends inside that folder, SeaweedFS 4.18
#        omits the other keys with the prefix, and reports that the listing is complete. A single page contains them.
# So:    a complete listing does not prove that a file is absent. Holdfast ends every prefix with a slash, and asks for a
#        snapshot by name before it prunes that snapshot's data.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill -9 $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/server" --channel conda-forge seaweedfs=4.18 >/dev/null

mkdir data
echo '{"identities":[{"name":"test","credentials":[{"accessKey":"key","secretKey":"secret"}],"actions":["Admin"]}]}' > s3.json
server/bin/weed server -dir=data -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.port=24140 -master.port.grpc=24141 \
  -volume.port=24142 -volume.port.grpc=24143 -filer.port=24144 -filer.port.grpc=24145 \
  -s3 -s3.config=s3.json -s3.port=24146 -s3.port.grpc=24147 -s3.port.iceberg=0 -master.volumeSizeLimitMB=16 >log 2>&1 &
url=http://127.0.0.1:24146/backups
s3() {
  curl --silent --fail --retry 60 --retry-all-errors --retry-delay 1 --aws-sigv4 aws:amz:us-east-1:s3 --user key:secret \
    --header 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "$@"
}
put() { s3 --output /dev/null --request PUT "$@"; }
put $url
for key in db/daily/{1,2,3}.sql db/daily-2026/1.sql; do put --header 'content-type: text/plain' --data text $url/$key; done

# list PAGE_SIZE prints the keys on all pages for the prefix "db/daily".
list() {
  local page token=
  while :; do
    page=$(s3 "$url?${token:+continuation-token=${token//\//%2F}&}list-type=2&max-keys=$1&prefix=db%2Fdaily")
    grep -oP '<Key>\K[^<]+' <<<"$page" || true
    grep -q '<IsTruncated>true' <<<"$page" || break
    token=$(grep -oP '<NextContinuationToken>\K[^<]+' <<<"$page")
  done
}

for size in 1000 2; do echo "pages of $size: $(list $size | LC_ALL=C sort | xargs)"; done | tee seen
diff seen - <<'SEEN'
pages of 1000: db/daily-2026/1.sql db/daily/1.sql db/daily/2.sql db/daily/3.sql
pages of 2: db/daily/1.sql db/daily/2.sql db/daily/3.sql
SEEN
