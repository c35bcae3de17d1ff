#!/usr/bin/env bash
# Guess: the info hash identifies the content, so all tools produce the same hash for the same folder and piece size.
# Seen:  torf 4.3.1 and create-torrent 6.1.3 agree. mktorrent 1.1 sorts "sub.txt" before "sub/c" and produces a different hash.
#        transmission-create 3.00 sorts case-insensitively and adds "private", which produces a third hash.
# So:    if you share the same folder with another tool, you cannot reach the peers of the first torrent.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund create-torrent@6.1.3
apt-get install -y -qq mktorrent=1.1-3 transmission-cli=3.00-2.1+deb12u1 >/dev/null
python3 -m venv python && python/bin/pip install --quiet torf==4.3.1

mkdir -p album/sub
for name in a B sub/c sub.txt; do echo "$name" > "album/$name"; done
cat > create.mjs <<'JS'
import { writeFileSync } from "node:fs";
import createTorrent from "create-torrent";
createTorrent("album", { pieceLength: 32768 }, (error, torrent) => writeFileSync("create-torrent.torrent", torrent));
JS
node create.mjs
mktorrent -l 15 -o mktorrent.torrent album >/dev/null
transmission-create -s 32 -o transmission.torrent album >/dev/null 2>&1
python/bin/python - <<'PYTHON' | tee seen
import torf
own = torf.Torrent(path="album", piece_size=32768)
own.generate()
own.write("torf.torrent")
hashes = []
for tool in ("torf", "create-torrent", "mktorrent", "transmission"):
    torrent = torf.Torrent.read(f"{tool}.torrent")
    if torrent.infohash not in hashes:
        hashes.append(torrent.infohash)
    print(f"{tool}: hash {hashes.index(torrent.infohash) + 1}:", *("/".join(file.parts[1:]) for file in torrent.files))
PYTHON
diff seen - <<'SEEN'
torf: hash 1: B a sub/c sub.txt
create-torrent: hash 1: B a sub/c sub.txt
mktorrent: hash 2: B a sub.txt sub/c
transmission: hash 3: a B sub.txt sub/c
SEEN
