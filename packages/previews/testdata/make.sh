#!/usr/bin/env bash
# Makes the files of this folder: the test picture (red, green, blue and yellow quarters) in formats that the tests don't
# write themselves. Needs heif-enc, pillow-heif, avifenc, cjxl, ffmpeg and ImageMagick; run it when a file has to change. All of it is ours.
set -euo pipefail
cd "$(dirname "$0")"
made=$(mktemp -d)
trap 'rm -rf "$made"' EXIT
node --input-type=module -e '
  import { quadrants } from "../src/testing/quadrants.ts";
  const [, folder] = process.argv;
  const wide = () => quadrants(1200, 900).withIccProfile("p3");
  await wide().png().toFile(`${folder}/p3.png`);
  await wide().jpeg({ quality: 95 }).toFile(`${folder}/p3.jpg`);
  await quadrants(320, 240).png().toFile(`${folder}/small.png`);
  await quadrants(320, 240).jpeg().toFile(`${folder}/cover.jpg`);
' "$made"

# As an iPhone writes them: colours of Display P3, and a small picture inside.
heif-enc --quality 60 --thumb 320 "$made/p3.jpg" --output photo.heic
# As phones store photos: in tiles of 512 pixels. The second file is stored on its side.
python3 - <<'PYTHON'
import pillow_heif
from PIL import Image
pillow_heif.register_heif_opener()
def quadrants(width, height):
    image = Image.new("RGB", (2, 2))
    image.putdata([(220, 30, 30), (30, 160, 60), (40, 70, 140), (230, 215, 60)])
    return image.resize((width, height), Image.Resampling.NEAREST)
options = dict(quality=50, tile_size=512, enc_params={"preset": "ultrafast"})
quadrants(5712, 4284).save("phone.heic", **options)
exif = Image.Exif()
exif[274] = 6
quadrants(1200, 900).rotate(90, expand=True).save("rotated-tiles.heic", exif=exif.tobytes(), **options)
PYTHON
cjxl --quiet --distance 1 "$made/p3.png" drawing.jxl
# Names the colours of Display P3 by number, without a profile.
convert "$made/p3.png" +profile icc "$made/numbers.png"
avifenc --cicp 12/13/6 --min 0 --max 10 "$made/numbers.png" photo.avif >/dev/null
convert "$made/small.png" -compress RLE layers.psd
ffmpeg -v error -y -loop 1 -i "$made/small.png" -t 2 -r 10 -c:v libx264 -pix_fmt yuv420p -metadata title=Quarters film.mp4
# Begins with a second of black.
ffmpeg -v error -y -f lavfi -i color=black:s=320x240:r=10:d=1 -loop 1 -t 1 -r 10 -i "$made/small.png" -filter_complex concat=n=2:v=1 \
  -c:v libx264 -pix_fmt yuv420p -force_key_frames 0,1 dark-start.mp4
ffmpeg -v error -y -i film.mp4 -t 0.4 -c:v mpeg4 -q:v 4 film.avi
ffmpeg -v error -y -f lavfi -i anullsrc=r=8000:cl=mono -i "$made/cover.jpg" -map 0 -map 1 -t 1 -c:a libmp3lame -b:a 8k \
  -c:v copy -disposition:v attached_pic -id3v2_version 3 \
  -metadata title=Quarters -metadata artist=AC/DC -metadata album=Colours song.mp3
python3 - "$made/small.png" <<'PYTHON'
import sys, zipfile
with zipfile.ZipFile("letter.odt", "w") as archive:
    archive.writestr("mimetype", "application/vnd.oasis.opendocument.text")
    archive.write(sys.argv[1], "Thumbnails/thumbnail.png")
    archive.writestr("content.xml", "<office/>", zipfile.ZIP_DEFLATED)
PYTHON
