#!/usr/bin/env bash
# Guess: a drawing library can be loaded by any user.
# Seen:  loading @napi-rs/canvas 1.2.1 throws if HOME is not set and the user id has no account, because the library looks
#        for fonts in the home folder. Any value of HOME avoids the error, even a folder that does not exist.
# So:    a child process with a cleared environment fails in a container that runs with an arbitrary user id. Holdfast
#        always gives its preview workers a HOME.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund @napi-rs/canvas@1.2.1
script='try { require("@napi-rs/canvas"); console.log("loaded"); } catch (error) { console.log(error.syscall); }'
load() { unshare --map-user=54321 env -i "$@" "$(node -p process.execPath)" -e "$script"; }
{ load; load HOME=/nonexistent; } | tee seen
diff seen - <<'SEEN'
uv_os_homedir
loaded
SEEN
