#!/usr/bin/env bash
# Guess: mediabunny returns a video's title in any container, because one function reads the tags of all containers.
# Seen:  ffmpeg writes a Matroska title to the format's dedicated field (Info, Title). mediabunny 1.64.0 reads only the separate
#        tags, so the MP4 has a title and the same video as MKV has none. ffprobe finds both titles.
# So:    video collections lose the titles of their MKV files. Read that field, or use ffprobe.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund mediabunny@1.64.0
command -v ffmpeg >/dev/null || apt-get install -y -qq ffmpeg >/dev/null
ffmpeg -v error -f lavfi -i testsrc2=duration=1 -c:v libx264 -pix_fmt yuv420p -metadata title=Holiday film.mp4
ffmpeg -v error -i film.mp4 -c copy film.mkv

cat > read.mjs <<'JS'
import { readFileSync } from "node:fs";
import { ALL_FORMATS, BufferSource, Input } from "mediabunny";
for (const file of ["film.mp4", "film.mkv"]) {
  const input = new Input({ source: new BufferSource(readFileSync(file)), formats: ALL_FORMATS });
  console.log(file, (await input.getMetadataTags()).title);
}
JS
{
  node read.mjs
  echo "ffprobe $(ffprobe -v error -show_entries format_tags=title -of default=nw=1:nk=1 film.mkv)"
} | tee seen
diff seen - <<'SEEN'
film.mp4 Holiday
film.mkv undefined
ffprobe Holiday
SEEN
