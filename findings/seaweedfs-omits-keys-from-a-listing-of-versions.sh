#!/usr/bin/env bash
# Guess: ListObjectVersions lists every key that ListObjectsV2 lists, at least if there is no prefix.
# Seen:  SeaweedFS 4.18 omits keys from the versions of a whole bucket if the listing has several pages, while
#        ListObjectsV2 with the same page size lists them all. It loses "photo" when a page ends at "photo-1", and
#        "scans.txt" when a page ends inside the folder "scans/". One large page contains both.
# So:    a copy that is driven by the listing of versions silently lacks objects. `holdfast import s3` also reads the
#        plain listing, and asks for each missing key by name.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill -9 $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/server" --channel conda-forge seaweedfs=4.18 >/dev/null

mkdir data
echo '{"identities":[{"name":"test","credentials":[{"accessKey":"key","secretKey":"secret"}],"actions":["Admin"]}]}' > s3.json
server/bin/weed server -dir=data -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.port=24160 -master.port.grpc=24161 \
  -volume.port=24162 -volume.port.grpc=24163 -filer.port=24164 -filer.port.grpc=24165 \
  -s3 -s3.config=s3.json -s3.port=24166 -s3.port.grpc=24167 -s3.port.iceberg=0 -master.volumeSizeLimitMB=16 >log 2>&1 &
url=http://127.0.0.1:24166/backups
s3() {
  curl --silent --fail --retry 60 --retry-all-errors --retry-delay 1 --aws-sigv4 aws:amz:us-east-1:s3 --user key:secret \
    --header 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "$@"
}
put() { s3 --output /dev/null --request PUT "$@"; }
put $url
put --header 'content-type: text/xml' --data '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>' "$url?versioning="
for key in photo photo-{1,2,3} scans/{1,2,3,4} scans.txt; do put --header 'content-type: text/plain' --data text $url/$key; done

# field NAME prints an element of the page, with its slashes encoded for a URL.
field() { grep -oP "<$1>\K[^<]+" <<<"$page" | sed 's|/|%2F|g'; }

# list KIND PAGE_SIZE prints the keys on all pages.
list() {
  local page query="list-type=2&max-keys=$2"
  [ "$1" = objects ] || query="max-keys=$2&versions="
  while :; do
    page=$(s3 "$url?$query")
    grep -oP '<Key>\K[^<]+' <<<"$page" || true
    grep -q '<IsTruncated>true' <<<"$page" || break
    if [ "$1" = objects ]; then
      query="continuation-token=$(field NextContinuationToken)&list-type=2&max-keys=$2"
    else
      query="key-marker=$(field NextKeyMarker)&max-keys=$2&version-id-marker=$(field NextVersionIdMarker)&versions="
    fi
  done
}

for listing in "objects 2" "versions 1000" "versions 2"; do
  echo "$listing: $(list $listing | LC_ALL=C sort | xargs)"
done | tee seen
diff seen - <<'SEEN'
objects 2: photo photo-1 photo-2 photo-3 scans.txt scans/1 scans/2 scans/3 scans/4
versions 1000: photo photo-1 photo-2 photo-3 scans.txt scans/1 scans/2 scans/3 scans/4
versions 2: photo-1 photo-2 photo-3 scans/1 scans/2 scans/3 scans/4
SEEN
