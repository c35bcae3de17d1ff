#!/usr/bin/env bash
# Guess: if ffmpeg writes `creation_time` into a video, ffprobe reports it as `creation_time`.
# Seen:  ffmpeg 5.1 stores the date in MOV, WMV and MXF files, and ExifTool finds it in all three. ffprobe reports no date for
#        the WMV file, and reports that of the MXF file as `modification_date`.
# So:    a gallery that relies on ffprobe dates these videos by their upload. Read ASF's File Properties Object yourself.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
command -v ffmpeg >/dev/null || apt-get install -y -qq ffmpeg >/dev/null
command -v exiftool >/dev/null || apt-get install -y -qq libimage-exiftool-perl >/dev/null
for format in mov wmv mxf; do
  ffmpeg -v error -f lavfi -i testsrc2=duration=0.2:size=64x48 -metadata creation_time=2024-05-01T03:00:00Z "film.$format"
  exiftool -CreateDate -CreationDate "film.$format" | grep "2024:05:01 03:00:00" >/dev/null
  tag=$(ffprobe -v error -show_entries format_tags "film.$format" | sed -n 's/TAG:\(.*\)=2024-05-01.*/\1/p')
  echo "$format ${tag:-nothing}"
done | tee seen
diff seen - <<'SEEN'
mov creation_time
wmv nothing
mxf modification_date
SEEN
