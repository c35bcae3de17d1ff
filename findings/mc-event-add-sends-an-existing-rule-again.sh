#!/usr/bin/env bash
# Guess: `mc event add --ignore-existing` reads a bucket's rules, and does not add a rule that is already there.
# Seen:  mc 2025.08.13 sends the rule a second time.
# So:    a server that accepts overlapping rules gains one at every run of a start-up script. Holdfast stores identical rules
#        only once.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/client" --channel conda-forge minio-client=2025.08.13.08.35.41 >/dev/null

# This server returns the rules that it was last sent.
cat > server.mjs <<'JS'
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
let rules = "<NotificationConfiguration/>";
createServer(async (request, response) => {
  if (request.method === "PUT") rules = await text(request);
  response.end(request.url.includes("location") ? "<LocationConstraint/>" : rules);
}).listen(22513, "127.0.0.1");
JS
node server.mjs &
curl --silent --retry 60 --retry-all-errors --retry-delay 1 http://127.0.0.1:22513 >/dev/null

export MC_CONFIG_DIR=$folder/config MC_HOST_server=http://finding:finding-secret@127.0.0.1:22513
for _ in 1 2 3; do
  client/bin/mc event add --ignore-existing --event put server/bucket arn:minio:sqs::primary:webhook
done
client/bin/mc event ls server/bucket | tee rules
[ "$(wc -l < rules)" = 3 ]
