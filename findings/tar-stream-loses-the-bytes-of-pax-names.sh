#!/usr/bin/env bash
# Guess: tar-stream's `filenameEncoding` applies to every name that the archive does not declare as UTF-8.
# Seen:  Python's tarfile writes the pax format by default, and marks a Latin-1 name with `hdrcharset=BINARY`, as POSIX
#        specifies. tar-stream 3.2.2 ignores the mark and the option, so "Müller" and "Möller" become the same name.
# So:    the bytes are lost before the caller sees the entry. Holdfast patches it, in order to apply `--encoding` to such names.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund --prefix . tar-stream@3.2.2

names=($'M\xfcller' $'M\xf6ller')
touch "${names[@]}"
tar --format=gnu -cf gnu.tar "${names[@]}"
python3 -X utf8 -m tarfile --create pax.tar "${names[@]}"
cat > read.mjs <<'JS'
import { extract } from "tar-stream";
for await (const entry of process.stdin.pipe(extract({ filenameEncoding: "latin1" }))) {
  console.log(entry.header.name.replace("\ufffd", "<U+FFFD>"), entry.header.pax?.hdrcharset ?? "unmarked");
  entry.resume();
}
JS
for format in gnu pax; do node read.mjs < $format.tar; done | tee seen
diff seen - <<'SEEN'
Müller unmarked
Möller unmarked
M<U+FFFD>ller BINARY
M<U+FFFD>ller BINARY
SEEN
