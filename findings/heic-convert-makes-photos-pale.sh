#!/usr/bin/env bash
# Guess: heic-convert preserves an iPhone photo's colours, because its JPEG looks right at first sight.
# Seen:  heic-convert 2.1.0 copies the Display P3 pixel values but omits the colour profile, so the green 30, 160, 60 is shown as
#        76, 158, 73. The underlying library, heic-decode, does not expose the profile either.
# So:    previews of iPhone photos need the profile from the HEIC file (libheif provides it), or saturated colours look pale.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund heic-convert@2.1.0 sharp@0.35.6
command -v heif-enc >/dev/null || apt-get install -y -qq libheif-examples >/dev/null

cat > photo.mjs <<'JS'
import sharp from "sharp";
const green = sharp({ create: { width: 256, height: 192, channels: 3, background: { r: 30, g: 160, b: 60 } } });
await green.withIccProfile("p3").jpeg({ quality: 100 }).toFile("photo.jpg");
JS
node photo.mjs
heif-enc --quality 95 photo.jpg --output photo.heic

cat > read.mjs <<'JS'
import { readFileSync } from "node:fs";
import convert from "heic-convert";
import sharp from "sharp";
const tell = async (name, bytes) => {
  const { icc } = await sharp(bytes).metadata();
  const [red, , blue] = await sharp(bytes).resize(1, 1).raw().toBuffer();
  console.log(name, icc ? "with a profile:" : "without a profile:", red > 60 && blue > 68 ? "pale" : "as it was");
};
await tell("photo.jpg", readFileSync("photo.jpg"));
await tell("converted", Buffer.from(await convert({ buffer: readFileSync("photo.heic"), format: "JPEG", quality: 1 })));
JS
node read.mjs | tee seen
diff seen - <<'SEEN'
photo.jpg with a profile: as it was
converted without a profile: pale
SEEN
