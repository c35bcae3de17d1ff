#!/usr/bin/env bash
# Guess: Memory that `malloc_trim` has returned to the kernel stays free until the program allocates again.
# Seen:  If the heap may use transparent huge pages, khugepaged fills the gaps again, because by default one page in use is
#        enough for it to build a huge page. A sleeping process grew from 52 MiB back to 164 MiB in two minutes. With
#        `prctl(PR_SET_THP_DISABLE)`, the process stays small. This script needs glibc 2.35 and huge pages, and takes 2 minutes.
# So:    a server turns huge pages off when it trims its heap, and on again when it grows.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund node@26.10.0

cat >trim.mjs <<'CODE'
import { dlopen } from "node:ffi";
import { setTimeout as sleep } from "node:timers/promises";
const { malloc_trim, prctl } = dlopen(null, {
  malloc_trim: { arguments: ["uint64"], return: "int32" },
  prctl: { arguments: ["int32", "uint64", "uint64", "uint64", "uint64"], return: "int32" },
}).functions;
globalThis.pairs = Array.from({ length: 60 }, () => [Buffer.alloc(2e6, 1), Buffer.alloc(1e5, 1)]);
for (const pair of pairs) pair.shift();
gc();
gc();
if (process.argv[2] === "off") prctl(41, 1n, 0n, 0n, 0n);
malloc_trim(0n);
const trimmed = process.memoryUsage.rss();
await sleep(120_000);
console.log(`huge pages ${process.argv[2]}: ${process.memoryUsage.rss() - trimmed > 20e6 ? "grows" : "stays small"}`);
CODE
export GLIBC_TUNABLES=glibc.malloc.hugetlb=1 MALLOC_MMAP_THRESHOLD_=16777216
for mode in on off; do node_modules/.bin/node --no-warnings --expose-gc trim.mjs $mode >$mode & done
wait
cat on off | tee seen
diff seen - <<'SEEN'
huge pages on: grows
huge pages off: stays small
SEEN
