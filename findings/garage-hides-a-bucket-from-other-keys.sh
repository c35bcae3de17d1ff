#!/usr/bin/env bash
# Guess: a bucket that was created through S3 has that name for the administrator, and for every key that may access it.
# Seen:  in Garage 2.2.0, the name belongs only to the key that created the bucket. `garage bucket info NAME` does not find
#        it, and a second key gets NoSuchBucket even after it has been given access to the bucket by its id.
# So:    if you restore an off-site backup with a new key, its bucket may seem to be gone. Create the bucket with
#        `garage bucket create`, or give it a global name with `garage bucket alias ID NAME`.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/server" --channel conda-forge garage=2.2.0 >/dev/null

cat > garage.toml <<TOML
metadata_dir = "$folder/meta"
data_dir = "$folder/data"
replication_factor = 1
rpc_bind_addr = "127.0.0.1:28122"
rpc_public_addr = "127.0.0.1:28122"
rpc_secret = "$(printf '%064d' 1)"
[s3_api]
s3_region = "garage"
api_bind_addr = "127.0.0.1:28121"
TOML
export GARAGE_CONFIG_FILE=$folder/garage.toml RUST_LOG=error PATH=$folder/server/bin:$PATH
garage server &
curl --silent --retry 60 --retry-connrefused --retry-delay 1 --output /dev/null http://127.0.0.1:28121
{
  garage layout assign --zone here --capacity 1G "$(garage node id --quiet | cut -d@ -f1)"
  garage layout apply --version 1
  for key in 1 2; do garage key import --yes -n "key-$key" "GK$(printf '%024d' $key)" "$(printf '%064d' $key)"; done
  garage key allow --create-bucket key-1
} >/dev/null

# request KEY METHOD prints the HTTP status.
request() {
  curl --silent --output /dev/null --write-out '%{http_code}' --request "$2" --aws-sigv4 aws:amz:garage:s3 \
    --user "GK$(printf '%024d' "$1"):$(printf '%064d' "$1")" --header 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
    http://127.0.0.1:28121/backups
}

{
  echo "key 1 creates the bucket: $(request 1 PUT)"
  echo "the administrator looks it up: $(garage bucket info backups 2>&1 | grep -o NoSuchBucket)"
  id=$(garage bucket list | grep -oE '^ *[0-9a-f]{16}' | tr -d ' ')
  garage bucket allow --read --write --key key-2 "$id" >/dev/null
  echo "key 1 lists it: $(request 1 GET)"
  echo "key 2 lists it: $(request 2 GET)"
  garage bucket alias "$id" backups >/dev/null
  echo "key 2 lists it after it has a global name: $(request 2 GET)"
} | tee seen
diff seen - <<'SEEN'
key 1 creates the bucket: 200
the administrator looks it up: NoSuchBucket
key 1 lists it: 200
key 2 lists it: 404
key 2 lists it after it has a global name: 200
SEEN
