#!/usr/bin/env bash
# Guess: as with rsync, dirsync does not purge excluded files.
# Seen:  dirsync 2.2.6 does not copy an excluded folder, and with `purge` it deletes the folder from the target.
# So:    the first run deletes folders that exist only on the target, such as a catalogue, thumbnails or a trash. Use `ignore` to
#        leave both sides untouched.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
python3 -m venv python && python/bin/pip install --quiet dirsync==2.2.6

cat > mirror.py <<'PYTHON'
import pathlib, sys
from dirsync import sync

option = sys.argv[1]
for name in ("camera/summer.jpg", f"{option}/summer.jpg", f"{option}/catalogue/ratings.db"):
    path = pathlib.Path(name)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text("kept for years")
sync("camera", option, "sync", purge=True, **{option: (r"^catalogue",)})
print(option, sorted(path.name for path in pathlib.Path(option).rglob("*.*")))
PYTHON
for option in exclude ignore; do python/bin/python mirror.py "$option" | grep "^$option"; done | tee seen
diff seen - <<'SEEN'
exclude ['summer.jpg']
ignore ['ratings.db', 'summer.jpg']
SEEN
