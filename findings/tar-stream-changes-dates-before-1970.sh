#!/usr/bin/env bash
# Guess: tar-stream's `mtime` is the time that GNU tar stored, in either of its usual formats.
# Seen:  tar-stream 3.2.2 reads a time before 1970 one second too high in the GNU format, so -1 becomes 0. In the pax format,
#        it returns 0 for these times, and leaves the real value as text in `header.pax`.
# So:    Holdfast prefers `pax.mtime`, and patches the parsing of negative numbers.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund --prefix . tar-stream@3.2.2

cat > read.mjs <<'JS'
import { extract } from "tar-stream";
for await (const entry of process.stdin.pipe(extract())) {
  console.log(`${entry.header.mtime.getTime() / 1000}, pax ${entry.header.pax?.mtime ?? "none"}`);
  entry.resume();
}
JS
for format in gnu pax; do
  for seconds in 1000 -1 -144720000; do
    touch --date "@$seconds" scan.jpg
    tar --format=$format -cf scans.tar scan.jpg
    tar --compare -f scans.tar
    echo "$format $seconds: $(node read.mjs < scans.tar)"
  done
done | tee seen
diff seen - <<'SEEN'
gnu 1000: 1000, pax none
gnu -1: 0, pax none
gnu -144720000: -144719999, pax none
pax 1000: 1000, pax none
pax -1: 0, pax -1
pax -144720000: 0, pax -144720000
SEEN
