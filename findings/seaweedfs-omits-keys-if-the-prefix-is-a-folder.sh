#!/usr/bin/env bash
# Guess: an S3 listing returns every key that begins with the prefix, whether or not the prefix ends with a slash.
# Seen:  if the prefix is the path of a nested folder without the final slash, SeaweedFS 4.18 lists only the keys in that
#        folder. It omits the other keys with the prefix, and reports that the listing is complete. A shorter prefix finds them.
# So:    a complete listing does not prove that a file is absent. Holdfast ends every prefix with a slash, and asks for a
#        snapshot by name before it prunes that snapshot's data.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill -9 $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/server" --channel conda-forge seaweedfs=4.18 >/dev/null

mkdir data
# With these variables, the server would require signed requests.
unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
server/bin/weed server -dir=data -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.port=24140 -master.port.grpc=24141 \
  -volume.port=24142 -volume.port.grpc=24143 -filer.port=24144 -filer.port.grpc=24145 \
  -s3 -s3.port=24146 -s3.port.grpc=24147 -s3.port.iceberg=0 -master.volumeSizeLimitMB=16 >log 2>&1 &
url=http://127.0.0.1:24146/backups
put() { curl --silent --fail --retry 120 --retry-all-errors --retry-delay 1 --output /dev/null --request PUT "$@"; }
put $url
for key in db/daily/1.sql db/daily-2026/1.sql db/daily.tar; do put --header 'content-type: text/plain' --data text $url/$key; done

for prefix in db/dail db/daily; do
  echo "$prefix: $(curl --silent "$url?list-type=2&prefix=$prefix" | grep -oP '<(Key|IsTruncated)>\K[^<]+' | LC_ALL=C sort | xargs)"
done | tee seen
diff seen - <<'SEEN'
db/dail: db/daily-2026/1.sql db/daily.tar db/daily/1.sql false
db/daily: db/daily/1.sql false
SEEN
