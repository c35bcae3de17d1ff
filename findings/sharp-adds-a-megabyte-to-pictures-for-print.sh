#!/usr/bin/env bash
# Guess: a CMYK JPEG of 64 x 48 px with its colour profile has a few kB, as one with Display P3 does (785 bytes).
# Seen:  sharp 0.35.6 with `withIccProfile("cmyk")` writes 962,139 bytes, because its bundled profile has 961,644 bytes.
# So:    a folder of small print images grows a thousandfold. Supply your own small profile, or keep the images in RGB.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund sharp@0.35.6
cat > write.mjs <<'JS'
import sharp from "sharp";
for (const profile of ["p3", "cmyk"]) {
  const red = sharp({ create: { width: 64, height: 48, channels: 3, background: "red" } });
  const { length } = await red.withIccProfile(profile).jpeg().toBuffer();
  console.log(profile, length > 900_000 ? "nearly a megabyte" : length < 1000 ? "less than a kilobyte" : length);
}
JS
node write.mjs | tee seen
diff seen - <<'SEEN'
p3 less than a kilobyte
cmyk nearly a megabyte
SEEN
