#!/usr/bin/env bash
# Guess: two Python file locking libraries exclude each other across processes.
# Seen:  while filelock 4.6.1 holds a lock, fasteners 0.20 can acquire it too. One uses flock(2) and the other POSIX record locks,
#        which are independent on Linux. portalocker 4.4.2 is blocked, as is a second filelock.
# So:    programs that share a folder (two sync clients, a backup beside them) must use the same kind of lock.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
python3 -m venv python && python/bin/pip install --quiet filelock==4.6.1 fasteners==0.20 portalocker==4.4.2

python/bin/python - <<'PYTHON' | tee seen
import subprocess, sys
import filelock
others = {
    "filelock": "import filelock; filelock.FileLock('sync.lock').acquire(timeout=0)",
    "portalocker": "import portalocker; portalocker.Lock('sync.lock', timeout=0, fail_when_locked=True).acquire()",
    "fasteners": "import fasteners, sys; sys.exit(not fasteners.InterProcessLock('sync.lock').acquire(blocking=False))",
}
with filelock.FileLock("sync.lock"):
    for name, code in others.items():
        ended = subprocess.run([sys.executable, "-c", code], stderr=subprocess.DEVNULL)
        print(f"{name}: {'also holds it' if ended.returncode == 0 else 'is kept out'}")
PYTHON
diff seen - <<'SEEN'
filelock: is kept out
portalocker: is kept out
fasteners: also holds it
SEEN
