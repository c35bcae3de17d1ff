#!/usr/bin/env bash
# Guess: like GNU tar, bsdtar stores a file in the sparse format only if it is given -S.
# Seen:  bsdtar 3.6.2 uses the sparse format for every file that has holes, without any option. GNU tar does not.
# So:    ordinary archives from bsdtar contain sparse entries, and a reader that skips them loses disk images and databases.
#        Holdfast restores their holes when it extracts an archive.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get install -y -qq libarchive-tools=3.6.2-1+deb12u5 >/dev/null

printf head > disk.img
truncate -s 3M disk.img
for program in bsdtar tar; do
  "$program" -cf "$program.tar" disk.img
  echo "$program: $(grep --text --only-matching 'GNU.sparse.major=1' "$program.tar" || echo plain)"
done | tee seen
diff seen - <<'SEEN'
bsdtar: GNU.sparse.major=1
tar: plain
SEEN
