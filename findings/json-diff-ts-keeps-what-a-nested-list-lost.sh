#!/usr/bin/env bash
# Guess: applying a json-diff-ts diff to the old document produces the new document.
# Seen:  with json-diff-ts 4.10.4, an element that was removed from a nested array remains. The diff contains the removal, but
#        applying it prints "could not be found in the array", throws nothing, and returns the old array.
# So:    its diffs are unsafe for nested arrays such as routes, tables and polygons. Verify the result before you discard the old
#        document.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund json-diff-ts@4.10.4

cat > route.mjs <<'JS'
import { applyChangeset, diff } from "json-diff-ts";
const change = (before, after) => applyChangeset(structuredClone(before), diff(before, after));
// Heights are taken out of a route; then, for comparison, a stop out of a plain list.
console.log("route", JSON.stringify(change({ route: [[8.1, 47.1, 400], [8.2, 47.2, 410]] }, { route: [[8.1, 47.1], [8.2, 47.2]] })));
console.log("stops", JSON.stringify(change({ stops: ["Thun", "Spiez", "Brig"] }, { stops: ["Thun", "Brig"] })));
JS
node route.mjs 2> warnings | tee seen
diff seen - <<'SEEN'
route {"route":[[8.1,47.1,400],[8.2,47.2,410]]}
stops {"stops":["Thun","Brig"]}
SEEN
grep --count "could not be found in the array" warnings
