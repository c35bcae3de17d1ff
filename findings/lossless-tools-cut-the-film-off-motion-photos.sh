#!/usr/bin/env bash
# Guess: tools that losslessly rotate or optimise a JPEG and keep its metadata also keep the video in a motion photo.
# Seen:  the video is stored after the end of the image. exiftran 2.10 (which rotates photos), jpegoptim 1.4.7 and jpegtran 2.1.5
#        with `-copy all` remove it, although the metadata still points to it. exiv2 0.27.6 and ExifTool 12.57 keep it.
# So:    skip files in which ExifTool finds MotionPhoto or MicroVideo, or run such tools only on copies.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get install -y -qq exiftran=2.10-4+b1 jpegoptim=1.4.7-1 libjpeg-turbo-progs=1:2.1.5-2 exiv2=0.27.6-1 \
  libimage-exiftool-perl=12.57+dfsg-1 ffmpeg >/dev/null

ffmpeg -v error -f lavfi -i testsrc=s=320x240:d=1 film.mp4
ffmpeg -v error -i film.mp4 -frames:v 1 photo.jpg
exiftool -q -Orientation#=6 -MicroVideo=1 -MicroVideoVersion=1 -MicroVideoOffset="$(stat --format %s film.mp4)" photo.jpg
cat photo.jpg film.mp4 > motion.jpg

for tool in exiftran jpegoptim jpegtran exiv2 exiftool; do cp motion.jpg "$tool.jpg"; done
exiftran -a -i exiftran.jpg 2>/dev/null
jpegoptim --quiet jpegoptim.jpg
jpegtran -copy all -optimize -outfile jpegtran.jpg motion.jpg
exiv2 -M "set Exif.Image.Artist Ada" exiv2.jpg
exiftool -q -overwrite_original -Artist=Ada exiftool.jpg
for tool in exiftran jpegoptim jpegtran exiv2 exiftool; do
  tail --bytes "$(exiftool -s3 -MicroVideoOffset "$tool.jpg")" "$tool.jpg" | cmp --silent - film.mp4 && film=kept || film=lost
  echo "$tool: $film"
done | tee seen
diff seen - <<'SEEN'
exiftran: lost
jpegoptim: lost
jpegtran: lost
exiv2: kept
exiftool: kept
SEEN
