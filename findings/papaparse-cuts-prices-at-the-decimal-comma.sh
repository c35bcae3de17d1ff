#!/usr/bin/env bash
# Guess: Papa Parse detects semicolons as the delimiter, even if the numbers have decimal commas.
# Seen:  version 5.7.2 chooses the comma for a short list of names and prices that ends with a line break, as most files do, and
#        splits the prices in two. Without that line break, or with `skipEmptyLines`, it chooses the semicolon.
# So:    a preview of tables from countries with a decimal comma must always set `skipEmptyLines`.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund papaparse@5.7.2

cat > parse.mjs <<'JS'
import papaparse from "papaparse";
const table = "name;price\nbread;2,80\nmilk;1,45";
console.log("as it is:", papaparse.parse(table).meta.delimiter);
console.log("with a line break at the end:", papaparse.parse(`${table}\n`).meta.delimiter);
console.log("the same, skipEmptyLines:", papaparse.parse(`${table}\n`, { skipEmptyLines: true }).meta.delimiter);
JS
node parse.mjs | tee seen
diff seen - <<'SEEN'
as it is: ;
with a line break at the end: ,
the same, skipEmptyLines: ;
SEEN
