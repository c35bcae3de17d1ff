#!/usr/bin/env bash
# Guess: exifr returns the instant at which a photo was taken, because the photo records its time zone.
# Seen:  exifr 7.1.3 reads OffsetTimeOriginal ("+09:00") but ignores it. It interprets the camera's time in the time zone of the
#        process, so two servers can date the same photo hours apart.
# So:    travel photos are sorted in the wrong order. Read the raw text (`reviveValues: false`) and apply the offset yourself.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund exifr@7.1.3
python3 -m venv python && python/bin/pip install --quiet piexif==1.1.3 pillow==11.3.0

python/bin/python - <<'PYTHON'
import piexif
from PIL import Image
taken = {piexif.ExifIFD.DateTimeOriginal: b"2026:08:14 05:52:10", piexif.ExifIFD.OffsetTimeOriginal: b"+09:00"}
Image.new("RGB", (64, 48)).save("photo.jpg", exif=piexif.dump({"Exif": taken}))
PYTHON
cat > read.mjs <<'JS'
import { readFileSync } from "node:fs";
import exifr from "exifr";
const { DateTimeOriginal, OffsetTimeOriginal } = await exifr.parse(readFileSync("photo.jpg"));
console.log(process.env.TZ, OffsetTimeOriginal, DateTimeOriginal.toISOString());
JS
for zone in UTC Asia/Tokyo America/New_York; do TZ=$zone node read.mjs; done | tee seen
diff seen - <<'SEEN'
UTC +09:00 2026-08-14T05:52:10.000Z
Asia/Tokyo +09:00 2026-08-13T20:52:10.000Z
America/New_York +09:00 2026-08-14T09:52:10.000Z
SEEN
