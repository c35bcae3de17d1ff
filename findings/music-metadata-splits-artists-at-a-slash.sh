#!/usr/bin/env bash
# Guess: a song tagged "AC/DC" has the artist "AC/DC".
# Seen:  music-metadata 12.1.0 gives "AC" from an ID3v2.3 tag and "AC/DC" from an ID3v2.4 tag of the same text; composers are
#        split as well, album artists are not. ffprobe and Mutagen say "AC/DC" for both.
# So:    code that shows the artist of an ID3v2.3 tag must join `artists` with "/", or it shows only half the name.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund music-metadata@12.1.0
python3 -m venv python && python/bin/pip install --quiet mutagen==1.48.1

python/bin/python - <<'PYTHON'
from mutagen.id3 import ID3, TPE1, TPE2
for version in (3, 4):
    tags = ID3()
    tags.add(TPE1(encoding=3, text=["AC/DC"]))
    tags.add(TPE2(encoding=3, text=["AC/DC"]))
    # An MPEG 1 layer III frame of 417 bytes: silence.
    open(f"v{version}.mp3", "wb").write((b"\xff\xfb\x90\x00" + bytes(413)) * 8)
    tags.save(f"v{version}.mp3", v2_version=version)
PYTHON

cat > read.mjs <<'JS'
import { parseFile } from "music-metadata";
for (const file of ["v3.mp3", "v4.mp3"]) {
  const { artist, artists, albumartist } = (await parseFile(file)).common;
  console.log(file, JSON.stringify({ artist, artists, albumartist }));
}
JS
node read.mjs | tee seen
diff seen - <<'SEEN'
v3.mp3 {"artist":"AC","artists":["AC","DC"],"albumartist":"AC/DC"}
v4.mp3 {"artist":"AC/DC","artists":["AC/DC"],"albumartist":"AC/DC"}
SEEN
