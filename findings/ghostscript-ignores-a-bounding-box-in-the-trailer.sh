#!/usr/bin/env bash
# Guess: with -dEPSCrop, Ghostscript crops an EPS file to its bounding box, also if the header says "(atend)" and the box is in
#        the trailer, as the EPS specification allows.
# Seen:  Ghostscript 10.0.0 ignores a box in the trailer. It uses the default paper, prints no warning and exits with code 0. A
#        drawing that lies outside that paper is lost, and the page is blank.
# So:    find the box yourself, and give Ghostscript a header that contains it. Holdfast does.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get install -y -qq ghostscript=10.0.0~dfsg-11+deb12u9 >/dev/null

box='1000 1000 1200 1100'
drawing='1000 1000 200 100 rectfill showpage'
printf '%s\n' '%!PS-Adobe-3.0 EPSF-3.0' "%%BoundingBox: $box" %%EndComments "$drawing" %%EOF > header.eps
printf '%s\n' '%!PS-Adobe-3.0 EPSF-3.0' '%%BoundingBox: (atend)' %%EndComments "$drawing" %%Trailer "%%BoundingBox: $box" %%EOF > trailer.eps
for place in header trailer; do
  gs -q -dSAFER -dEPSCrop -sDEVICE=pgmraw -r72 -o page.pgm $place.eps 2>&1
  echo "$place: $(tr -cd '\0' < page.pgm | wc -c) black pixels"
done | tee seen
diff seen - <<'SEEN'
header: 20000 black pixels
trailer: 0 black pixels
SEEN
