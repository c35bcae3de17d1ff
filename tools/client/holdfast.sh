#!/bin/sh
# Runs the client with its own Node.js. It also works through a symbolic link, and in Git Bash on Windows.
script=$(readlink -f -- "$0") || exit 1
top=${script%/bin/*}
[ ! -d "$top/lib/fallback" ] || export LD_LIBRARY_PATH="${LD_LIBRARY_PATH:+$LD_LIBRARY_PATH:}$top/lib/fallback"
exec "$top/lib/node" "$top/app/holdfast.mjs" "$@"
