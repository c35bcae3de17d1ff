#!/usr/bin/env bash
# Guess: a subscription to s3:ObjectRemoved:* reports only objects that were removed, and an event's configurationId is
#        the Id of the rule that asked for it, as in Amazon S3.
# Seen:  MinIO 2025-01-20 also sends s3:ObjectRemoved:NoOP for a DELETE of a key that never existed, and configurationId is
#        "Config" whatever the rule's Id.
# So:    a receiver that was written for MinIO may expect both. Holdfast sends nothing if nothing was removed, and sends the
#        rule's Id, or "Config" if the rule has none. docs/reference/webhooks.md lists these differences.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); wait; rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/server" --channel conda-forge minio-server=2025.01.20.14.49.07 >/dev/null

node --eval '
  http.createServer(async (request, response) => {
    const body = await require("node:stream/consumers").text(request);
    for (const { eventName, s3 } of body ? JSON.parse(body).Records : []) console.log(eventName, s3.object.key, s3.configurationId);
    response.end();
  }).listen(22511, "127.0.0.1");
' >seen &
curl --silent --retry 60 --retry-all-errors --retry-delay 1 http://127.0.0.1:22511

export MINIO_BROWSER=off MINIO_ROOT_USER=finding MINIO_ROOT_PASSWORD=finding-secret
export MINIO_NOTIFY_WEBHOOK_ENABLE_app=on MINIO_NOTIFY_WEBHOOK_ENDPOINT_app=http://127.0.0.1:22511
origin=http://127.0.0.1:22510
server/bin/minio server --quiet --address "${origin#http://}" "$folder/drive" >log 2>&1 &
curl --silent --fail --retry 60 --retry-all-errors --retry-delay 1 "$origin/minio/health/cluster"

# request METHOD PATH [CURL OPTIONS]
request() {
  curl --silent --fail --request "$1" --aws-sigv4 aws:amz:us-east-1:s3 --user finding:finding-secret \
    --header 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "${@:3}" "$origin/$2"
}

request PUT bucket
request PUT 'bucket?notification=' --data '<NotificationConfiguration><QueueConfiguration><Id>my-rule</Id>
  <Queue>arn:minio:sqs::app:webhook</Queue><Event>s3:ObjectRemoved:*</Event></QueueConfiguration></NotificationConfiguration>'
request DELETE bucket/never-stored
for _ in $(seq 100); do [ -s seen ] || sleep 0.1; done
cat seen
diff seen - <<<'s3:ObjectRemoved:NoOP never-stored Config'
