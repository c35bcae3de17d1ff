#!/usr/bin/env bash
# Guess: When a garbage collection shrinks V8's heap, the process's resident memory shrinks with it, at the latest after
#        the 8 seconds of `--memory-pool-timeout`.
# Seen:  In Node 26.10.0, the freed pages go into a pool that the heap statistics do not show. A process that then sleeps
#        still holds them 30 seconds later. A process that keeps allocating small objects returns them.
# So:    a server's memory falls about 20 seconds after a collection, and only because its heartbeats allocate memory.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund node@26.10.0

cat >pool.mjs <<'CODE'
import { setTimeout as sleep } from "node:timers/promises";
globalThis.kept = Array.from({ length: 1e6 }, (_, index) => ({ index, list: [index] }));
const before = process.memoryUsage.rss();
kept = undefined;
gc();
for (let round = 0; round < 300; round++) {
  await sleep(100);
  if (process.argv[2] === "allocating") kept = Array.from({ length: 10 }, () => new Array(5000).fill(round));
}
console.log(`${process.argv[2]}: ${before - process.memoryUsage.rss() > 50e6 ? "returned" : "kept"}`);
CODE
flags=(--expose-gc --no-memory-reducer --max-semi-space-size=4)
for mode in sleeping allocating; do node_modules/.bin/node "${flags[@]}" pool.mjs $mode >$mode & done
wait
cat sleeping allocating | tee seen
diff seen - <<'SEEN'
sleeping: kept
allocating: returned
SEEN
