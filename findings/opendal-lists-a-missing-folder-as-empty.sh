#!/usr/bin/env bash
# Guess: listing a missing folder is an error, and listing an existing folder returns only its contents.
# Seen:  OpenDAL 0.47.12 (Python, local files) returns an empty list for a missing folder. For an existing folder, the first entry
#        is the folder itself.
# So:    a mirroring tool would mistake an unmounted disk for an emptied folder. Call `stat` first, and skip the folder's own
#        entry.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
python3 -m venv python && python/bin/pip install --quiet opendal==0.47.12

mkdir -p disk/photos
echo picture > disk/photos/1.jpg
python/bin/python - <<'PYTHON' | tee seen
import opendal
disk = opendal.Operator("fs", root="disk")
for path in ("photos/", "not-mounted/"):
    print(path, sorted(entry.path for entry in disk.list(path)))
PYTHON
diff seen - <<'SEEN'
photos/ ['photos/', 'photos/1.jpg']
not-mounted/ []
SEEN
