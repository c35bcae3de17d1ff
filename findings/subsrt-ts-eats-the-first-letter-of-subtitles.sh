#!/usr/bin/env bash
# Guess: subsrt-ts, the rewrite of subsrt in TypeScript, reads the subtitles that subsrt reads.
# Seen:  for an ASS file from ffmpeg, subsrt-ts 2.1.2 drops the first letter of every subtitle: "ell, yes". subsrt 1.1.1 returns
#        the full text.
# So:    converting damages anime and karaoke subtitles, which are mostly in ASS format. ffmpeg converts them correctly.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
command -v ffmpeg >/dev/null || apt-get install -y -qq ffmpeg >/dev/null
npm install --silent --no-fund subsrt-ts@2.1.2 subsrt@1.1.1

printf '1\n00:00:01,000 --> 00:00:02,000\nWell, yes\n\n2\n00:00:03,000 --> 00:00:04,000\nNo!\n' > film.srt
ffmpeg -v error -i film.srt film.ass
cat > read.mjs <<'JS'
import { readFileSync } from "node:fs";
import older from "subsrt";
import newer from "subsrt-ts";
for (const [name, { parse }] of Object.entries({ subsrt: older, "subsrt-ts": newer })) {
  const captions = parse(readFileSync("film.ass", "utf8")).filter(({ type }) => type === "caption");
  console.log(`${name}: ${captions.map(({ text }) => text).join(" | ")}`);
}
JS
node read.mjs | tee seen
diff seen - <<'SEEN'
subsrt: Well, yes | No!
subsrt-ts: ell, yes | o!
SEEN
