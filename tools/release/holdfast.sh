#!/bin/sh
# Runs Holdfast with the Node.js of this release. It also works through a symbolic link.
script=$(readlink -f -- "$0") || exit 1
top=${script%/bin/*}

# Node.js needs libatomic, which minimal systems lack. The system's own copy is preferred, because it gets updates.
if [ ! -e /usr/lib/@PROCESSOR@-linux-gnu/libatomic.so.1 ] && [ ! -e /usr/lib64/libatomic.so.1 ]; then
  export LD_LIBRARY_PATH="${LD_LIBRARY_PATH:+$LD_LIBRARY_PATH:}$top/lib/fallback"
  if ! "$top/lib/node" --version >/dev/null; then
    echo "Holdfast cannot run on this system. This release needs an @PROCESSOR@ processor, glibc 2.28 or newer," >&2
    echo "and libstdc++. Check the processor with \"uname -m\", and glibc with \"ldd --version\"." >&2
    exit 1
  fi
fi

# The loader starts each program from its bundle. Child processes inherit it through this variable.
# --import takes a URL. With --require, Node.js would fail in a folder whose package.json is unreadable or invalid.
loader=$top/app/tools/bundles.mjs
case $loader in
  *[%#?\"]*) loader=$(printf %s "$loader" | sed 's/%/%25/g; s/#/%23/g; s/?/%3F/g; s/"/%22/g') ;;
esac
export NODE_OPTIONS="${NODE_OPTIONS:+$NODE_OPTIONS }--import \"file://$loader\""

# The CLI would only replace itself with the supervisor, so skipping it makes a machine start sooner.
if [ "$1" = start ]; then
  shift
  export @SERVER_ENVIRONMENT@
  exec "$top/lib/node" @SERVER_FLAGS@ "$top/app/packages/supervisor/src/main.ts" "$@"
fi
exec "$top/lib/node" "$top/app/packages/cli/src/main.ts" "$@"
