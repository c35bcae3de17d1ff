#!/usr/bin/env bash
# Guess: an otherwise empty 80 MB cache keeps a 20 MB video.
# Seen:  FanoutCache in diskcache 5.6.3 gives each of its 8 shards an eighth of the size. The video is too large for its shard:
#        `set` returns True, and the next `get` finds nothing. `Cache` keeps the video.
# So:    with the default size of 1 GiB, FanoutCache silently drops every value above 128 MiB. Use `Cache` for large files, or
#        multiply the size by the number of shards.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
python3 -m venv python && python/bin/pip install --quiet diskcache==5.6.3

python/bin/python - <<'PYTHON' | tee seen
from diskcache import Cache, FanoutCache
for kind in (Cache, FanoutCache):
    with kind(kind.__name__, size_limit=80_000_000) as cache:
        print(kind.__name__, "stored:", cache.set("film", bytes(20_000_000)), "found:", cache.get("film") is not None)
PYTHON
diff seen - <<'SEEN'
Cache stored: True found: True
FanoutCache stored: True found: False
SEEN
