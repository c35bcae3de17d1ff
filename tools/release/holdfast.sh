#!/bin/sh
# Runs Holdfast with the Node.js of this release. It also works through a symbolic link.
script=$(readlink -f -- "$0") || exit 1
top=${script%/bin/*}
# The loader starts each program from its bundle. Child processes inherit it through this variable.
export NODE_OPTIONS="${NODE_OPTIONS:+$NODE_OPTIONS }--require \"$top/app/tools/bundles.mjs\""
exec "$top/lib/node" "$top/app/packages/cli/src/main.ts" "$@"
