#!/usr/bin/env bash
# Guess: an empty batch with `sync: true` makes the writes before it durable.
# Seen:  level 10.0.0 (npm) resolves an empty batch, array or chained, without a sync. If the batch has one operation, the journal
#        is synced once.
# So:    a state machine that flushes this way before truncating its Raft log can lose rows in a power cut.
# Needs strace.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund level@10.0.0

cat > flush.mjs <<'JS'
import { Level } from "level";
const way = process.argv[2];
const database = new Level(way);
await database.put("applied", "7");
if (way === "empty-array") await database.batch([], { sync: true });
if (way === "empty-chained") await database.batch().write({ sync: true });
if (way === "one-delete") await database.batch([{ type: "del", key: "none" }], { sync: true });
await database.close();
JS
for way in empty-array empty-chained one-delete; do
  strace -f -y -e trace=fsync,fdatasync -o trace node flush.mjs "$way"
  echo "$way: syncs of the journal: $(grep -c '\.log>' trace || true)"
done | tee seen
diff seen - <<'SEEN'
empty-array: syncs of the journal: 0
empty-chained: syncs of the journal: 0
one-delete: syncs of the journal: 1
SEEN
