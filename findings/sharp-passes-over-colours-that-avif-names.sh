#!/usr/bin/env bash
# Guess: sharp converts every AVIF to the correct sRGB colours, as it does for a JPEG with a colour profile.
# Seen:  an AVIF can identify its colour space by number instead (Display P3 is 12), as avifenc's --cicp does. Chromium shows such
#        an image correctly. sharp 0.35.6 ignores the number, so the green 30, 160, 60 becomes 76, 158, 73.
# So:    to get accurate thumbnails from sharp, read the number in `colr` and convert from that colour space.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund sharp@0.35.6
command -v avifenc >/dev/null || apt-get install -y -qq libavif-bin >/dev/null

cat > photo.mjs <<'JS'
import sharp from "sharp";
// The green of 30, 160, 60 in numbers of Display P3.
const green = sharp({ create: { width: 256, height: 192, channels: 3, background: { r: 76, g: 158, b: 73 } } });
await green.clone().png().toFile("numbers.png");
JS
node photo.mjs
avifenc --cicp 12/13/6 --min 0 --max 5 numbers.png named.avif >/dev/null

cat > read.mjs <<'JS'
import sharp from "sharp";
const { icc } = await sharp("named.avif").metadata();
const [red] = await sharp("named.avif").resize(1, 1).raw().toBuffer();
console.log(icc === undefined ? "no profile" : "a profile", red > 60 ? "colours not converted" : "colours converted");
JS
node read.mjs | tee seen
diff seen - <<'SEEN'
no profile colours not converted
SEEN
