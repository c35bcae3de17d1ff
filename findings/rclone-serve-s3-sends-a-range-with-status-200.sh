#!/usr/bin/env bash
# Guess: a server answers a range request either with the status 206 and that range, or with 200 and the whole object.
# Seen:  `rclone serve s3` 1.73.3 sends only the range, with the status 200 and a Content-Range header. `rclone serve http`
#        answers the same request for the same file with 206.
# So:    a client that cuts its range out of a response with the status 200 gets the wrong bytes. Holdfast reported intact
#        off-site backups as damaged, and now follows Content-Range instead of the status.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/server" --channel conda-forge rclone=1.73.3 >/dev/null

mkdir -p data/backups
printf 0123456789 > data/backups/digits
server/bin/rclone serve s3 --config '' --addr 127.0.0.1:24132 data 2>s3.log &
server/bin/rclone serve http --config '' --addr 127.0.0.1:24133 data 2>http.log &

# request PORT prints the body, the status and the Content-Range.
request() {
  curl --silent --retry 60 --retry-connrefused --retry-delay 1 --range 2-5 \
    --write-out ', status %{http_code}, %header{content-range}' "http://127.0.0.1:$1/backups/digits"
}

{
  echo "serve s3: $(request 24132)"
  echo "serve http: $(request 24133)"
} | tee seen
diff seen - <<'SEEN'
serve s3: 2345, status 200, bytes 2-5/10
serve http: 2345, status 206, bytes 2-5/10
SEEN
