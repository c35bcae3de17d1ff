#!/usr/bin/env bash
# Makes the files of this folder that tests don't write themselves: the test picture of packages/previews (red, green, blue
# and yellow quarters) and a font of one letter. Needs ffmpeg, ImageMagick and Python's fonttools; run it when a file has to
# change. All of it is ours.
set -euo pipefail
cd "$(dirname "$0")"
made=$(mktemp -d)
trap 'rm -rf "$made"' EXIT
node --input-type=module -e '
  import { writeFile } from "node:fs/promises";
  import { filesOfEachKind } from "../../../packages/previews/src/testing/files-of-each-kind.ts";
  import { quadrants } from "../../../packages/previews/src/testing/quadrants.ts";
  const [, folder] = process.argv;
  await quadrants(320, 240).png().toFile(`${folder}/small.png`);
  await writeFile("photo.dng", await filesOfEachKind.find(({ name }) => name === "photo.dng").make());
' "$made"
convert "$made/small.png" photo.gif
convert "$made/small.png" -compress lzw scan.tiff
# Browsers without HEVC play the sound and show nothing.
ffmpeg -v error -y -loop 1 -i "$made/small.png" -f lavfi -i sine=440 -t 1 -r 5 -c:v libx265 -x265-params log-level=none \
  -pix_fmt yuv420p -c:a libopus -b:a 16k hevc.mkv
# As camcorders record: packets of 192 bytes, and a sound that most browsers lack.
ffmpeg -v error -y -loop 1 -i "$made/small.png" -f lavfi -i sine=440:r=48000 -t 1 -r 5 -c:v libx264 -pix_fmt yuv420p \
  -c:a ac3 -b:a 32k -mpegts_m2ts_mode 1 -f mpegts camera.m2ts
python3 - <<'PYTHON'
from fontTools.fontBuilder import FontBuilder
from fontTools.pens.ttGlyphPen import TTGlyphPen
pen = TTGlyphPen(None)
for index, point in enumerate([(100, 0), (100, 700), (500, 700), (500, 0)]):
    (pen.moveTo if index == 0 else pen.lineTo)(point)
pen.closePath()
font = FontBuilder(1000, isTTF=True)
font.setupGlyphOrder([".notdef", "A"])
font.setupCharacterMap({65: "A"})
font.setupGlyf({".notdef": TTGlyphPen(None).glyph(), "A": pen.glyph()})
font.setupHorizontalMetrics({".notdef": (600, 0), "A": (600, 100)})
font.setupHorizontalHeader(ascent=800, descent=-200)
font.setupNameTable({"familyName": "One Letter", "styleName": "Regular"})
font.setupOS2(sTypoAscender=800, usWinAscent=800, usWinDescent=200)
font.setupPost()
font.save("one-letter.ttf")
PYTHON
