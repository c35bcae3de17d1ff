#!/usr/bin/env bash
# Guess: every program that supports chapters finds all chapters of an audiobook created by ffmpeg.
# Seen:  ffmpeg 5.1 encodes the length of an MP3's chapter list in ID3v2.3 format even in ID3v2.4, its default. From about 25
#        chapters, music-metadata 12.1.0 finds none. With `-id3v2_version 3` it finds up to 255, but only 44 of 300, because the
#        count is one byte. Mutagen 1.48.1 stops at 255 in an M4B for the same reason. ffprobe finds all chapters.
# So:    create MP3s with `-id3v2_version 3`. Above 255 chapters, use ffprobe.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
command -v ffmpeg >/dev/null || apt-get install -y -qq ffmpeg >/dev/null
npm install --silent --no-fund music-metadata@12.1.0 node@26.10.0
python3 -m venv python && python/bin/pip install --quiet mutagen==1.48.1

cat > count.mjs <<'JS'
import { parseFile } from "music-metadata";
const { format } = await parseFile(process.argv[2], { includeChapters: true });
console.log(format.chapters?.length ?? "none");
JS
book() {
  {
    echo ";FFMETADATA1"
    for number in $(seq "$1"); do printf '[CHAPTER]\nTIMEBASE=1/1\nSTART=%d\nEND=%d\ntitle=%d\n' $((number - 1)) "$number" "$number"; done
  } > chapters.txt
  ffmpeg -v error -y -f lavfi -i anullsrc=r=8000:cl=mono -i chapters.txt -map_chapters 1 -t "$1" -b:a 8k "${@:3}" "$2"
}
for chapters in 20 40 300; do
  book "$chapters" default.mp3
  book "$chapters" older.mp3 -id3v2_version 3
  book "$chapters" book.m4b
  echo "$chapters chapters: ffprobe $(ffprobe -v error -show_chapters -of csv default.mp3 | wc -l)," \
    "music-metadata $(node_modules/.bin/node count.mjs default.mp3), from ID3v2.3 $(node_modules/.bin/node count.mjs older.mp3)," \
    "Mutagen from M4B $(python/bin/python -c 'from mutagen.mp4 import MP4; print(len(MP4("book.m4b").chapters))')"
done | tee seen
diff seen - <<'SEEN'
20 chapters: ffprobe 20, music-metadata 20, from ID3v2.3 20, Mutagen from M4B 20
40 chapters: ffprobe 40, music-metadata none, from ID3v2.3 40, Mutagen from M4B 40
300 chapters: ffprobe 300, music-metadata none, from ID3v2.3 44, Mutagen from M4B 255
SEEN
