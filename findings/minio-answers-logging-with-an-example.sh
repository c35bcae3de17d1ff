#!/usr/bin/env bash
# Guess: for a bucket without access logging, MinIO's answer to GetBucketLogging has no TargetBucket, or an empty one.
# Seen:  MinIO 2025-01-20 answers with a complete example inside an XML comment, with the target bucket "myLogsBucket".
# So:    a search in the text of the answer finds logging on every bucket. `holdfast import s3` removes comments before it
#        reports the settings that it cannot import.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); wait; rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/server" --channel conda-forge minio-server=2025.01.20.14.49.07 >/dev/null

export MINIO_BROWSER=off MINIO_ROOT_USER=finding MINIO_ROOT_PASSWORD=finding-secret
origin=http://127.0.0.1:22512
server/bin/minio server --quiet --address "${origin#http://}" "$folder/drive" >log 2>&1 &
curl --silent --fail --retry 60 --retry-all-errors --retry-delay 1 "$origin/minio/health/cluster"

# request METHOD PATH
request() {
  curl --silent --fail --request "$1" --aws-sigv4 aws:amz:us-east-1:s3 --user finding:finding-secret \
    --header 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "$origin/$2"
}

request PUT bucket
request GET 'bucket?logging=' >answer
cat answer
grep --quiet '<!--<LoggingEnabled><TargetBucket>myLogsBucket</TargetBucket>.*-->' answer
