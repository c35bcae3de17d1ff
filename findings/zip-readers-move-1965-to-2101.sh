#!/usr/bin/env bash
# Guess: a date before 1970 survives in a zip, because Info-ZIP defines its extended timestamp as a signed number.
# Seen:  zip 3.0 stores June 1965 correctly, and yauzl 3.2.0 reads it. Without a warning, bsdtar 3.8.9 extracts the file with
#        the year 2101, and Info-ZIP's own unzip 6.0 with the year 1980.
# So:    Holdfast's zip downloads contain the right date, but these programs do not restore it. Download old scans with
#        `holdfast get` instead.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/tools" --channel conda-forge zip=3.0 unzip=6.0 libarchive=3.8.9 >/dev/null
npm install --silent --no-fund --prefix . yauzl@3.2.0

export TZ=UTC
touch --date 1965-06-01 scan.jpg
tools/bin/zip -q scans.zip scan.jpg
mkdir bsdtar unzip
{
  node --eval '
    require("yauzl").open("scans.zip", (_, zip) =>
      zip.on("entry", (entry) => console.log("yauzl:", entry.getLastModDate().getFullYear())));
  '
  tools/bin/bsdtar -xf scans.zip -C bsdtar
  tools/bin/unzip -q scans.zip -d unzip
  for reader in bsdtar unzip; do echo "$reader: $(date --reference $reader/scan.jpg +%Y)"; done
} 2>&1 | tee seen
diff seen - <<'SEEN'
yauzl: 1965
bsdtar: 2101
unzip: 1980
SEEN
