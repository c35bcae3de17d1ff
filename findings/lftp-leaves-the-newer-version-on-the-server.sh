#!/usr/bin/env bash
# Guess: after `mirror` both folders hold the same files, whichever side is the source.
# Seen:  if the source file is replaced by an older version of the same size, lftp 4.9.2 copies it when downloading. When
#        uploading (`mirror --reverse`), it silently leaves the newer version on the server.
# So:    a page that you restore from a backup is not restored on the website. Use `--transfer-all`, or `touch` the restored
#        files.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
apt-get install -y -qq lftp=4.9.2-2+b1 >/dev/null
python3 -m venv python && python/bin/pip install --quiet pyftpdlib==2.2.0

mkdir disk server
python/bin/python -m pyftpdlib --interface 127.0.0.1 --port 28021 --directory server --write 2>/dev/null &
mirror() { lftp -e "set net:reconnect-interval-base 1; mirror $*; bye" ftp://127.0.0.1:28021; }
version() {
  printf 'price: %s' "$2" > "$1/page.html"
  touch --date "$3" "$1/page.html"
}
{
  version disk 20 2026-06-02
  mirror --reverse disk /
  version disk 10 2026-06-01
  mirror --reverse disk /
  echo "to the server: $(cat server/page.html)"
  mirror --reverse --transfer-all disk /
  echo "with --transfer-all: $(cat server/page.html)"

  version server 20 2026-06-02
  mirror / disk
  version server 10 2026-06-01
  mirror / disk
  echo "to the disk: $(cat disk/page.html)"
} | tee seen
diff seen - <<'SEEN'
to the server: price: 20
with --transfer-all: price: 10
to the disk: price: 10
SEEN
