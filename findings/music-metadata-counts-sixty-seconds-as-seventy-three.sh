#!/usr/bin/env bash
# Guess: with `duration: true`, music-metadata reads the whole file and returns the true length of a variable-bitrate MP3.
# Seen:  for 50 s of silence and 10 s of noise without a Xing header, music-metadata 12.1.0 reports 73 s, with or without the
#        option. Mutagen 1.48.1 also reports 73 s. get-mp3-duration 1.0.0, which adds up the frames, reports 60 s.
# So:    recordings and podcasts that were cut without re-encoding show the wrong length. Only counting frames is accurate.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund music-metadata@12.1.0 get-mp3-duration@1.0.0
python3 -m venv python && python/bin/pip install --quiet mutagen==1.48.1
command -v ffmpeg >/dev/null || apt-get install -y -qq ffmpeg >/dev/null

ffmpeg -v error -f lavfi -i anullsrc=r=44100:cl=mono:d=50 -f lavfi -i anoisesrc=r=44100:d=10:a=0.5 \
  -filter_complex '[0][1]concat=n=2:v=0:a=1' -c:a libmp3lame -q:a 4 -write_xing 0 talk.mp3
cat > read.mjs <<'JS'
import { readFileSync } from "node:fs";
import countFrames from "get-mp3-duration";
import { parseFile } from "music-metadata";
for (const duration of [false, true])
  console.log(`music-metadata, duration: ${duration}:`, Math.round((await parseFile("talk.mp3", { duration })).format.duration));
console.log("get-mp3-duration:", Math.round(countFrames(readFileSync("talk.mp3")) / 1000));
JS
{
  node read.mjs
  python/bin/python -c 'import mutagen; print("Mutagen:", round(mutagen.File("talk.mp3").info.length))'
} | tee seen
diff seen - <<'SEEN'
music-metadata, duration: false: 73
music-metadata, duration: true: 73
get-mp3-duration: 60
Mutagen: 73
SEEN
