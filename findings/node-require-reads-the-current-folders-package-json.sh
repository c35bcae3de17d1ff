#!/usr/bin/env bash
# Guess: `node --require /absolute/path` does not depend on the current folder.
# Seen:  Node 26.10.0 first reads the package.json nearest to the current folder, and exits if that file cannot be read. This
#        happens to every user who may not enter the current folder, as after `sudo -u USER` in /root, although there is no
#        package.json at all. `--import` works in the same place.
# So:    the start script of a release preloads its module with `--import`.
set -euo pipefail
folder=$(mktemp -d)
trap 'chmod -R u+rwx "$folder"; rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
npm install --silent --no-fund node@26.10.0

touch preload.mjs main.mjs
mkdir closed
cd closed
chmod 0 .
# Root may enter every folder.
as_user=()
[ "$(id -u)" != 0 ] || as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
for flag in --require --import; do
  output=$("${as_user[@]}" "$folder/node_modules/.bin/node" "$flag" "$folder/preload.mjs" "$folder/main.mjs" 2>&1) && output=works
  echo "$flag: $(grep -o 'works\|ERR_[A-Z_]*' <<<"$output")"
done | tee "$folder/seen"
diff "$folder/seen" - <<'SEEN'
--require: ERR_INVALID_PACKAGE_CONFIG
--import: works
SEEN
