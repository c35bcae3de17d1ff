#!/usr/bin/env bash
# Guess: ImageMagick shows a black and white PCX as the program that wrote it does.
# Seen:  @imagemagick/magick-wasm 0.0.43 treats a set bit as black. Pillow 11.3.0 and ffmpeg write and read it as white.
# So:    the previews of old scans and faxes are negatives. Invert a PCX that has one bit and one plane.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund @imagemagick/magick-wasm@0.0.43
python3 -m pip install --quiet --target python pillow==11.3.0
command -v ffmpeg >/dev/null || apt-get install -y -qq ffmpeg >/dev/null

ffmpeg -nostdin -v error -f rawvideo -pix_fmt monob -s 16x1 -i <(printf '\377\377') ffmpeg.pcx
PYTHONPATH=python python3 - <<'PYTHON'
from PIL import Image
Image.new("1", (16, 16), "white").save("pillow.pcx")
assert Image.open("ffmpeg.pcx").convert("L").getextrema() == (255, 255)
PYTHON
[ "$(ffmpeg -nostdin -v error -i pillow.pcx -f rawvideo -pix_fmt gray - | od -An -tu1 -N1 | tr -d ' ')" = 255 ]
cat > read.mjs <<'JS'
import assert from "node:assert";
import { readFileSync } from "node:fs";
import { ImageMagick, initializeImageMagick } from "@imagemagick/magick-wasm";
await initializeImageMagick(readFileSync(new URL(import.meta.resolve("@imagemagick/magick-wasm/magick.wasm"))));
for (const name of ["ffmpeg.pcx", "pillow.pcx"])
  ImageMagick.read(readFileSync(name), "PCX", (image) =>
    image.getPixels((pixels) => assert.deepEqual([...pixels.toByteArray(0, 0, 1, 1, "RGB")], [0, 0, 0])),
  );
console.log("magick-wasm read both white pictures as black");
JS
node read.mjs
