#!/bin/sh
# Runs Holdfast with the Node.js of this release. It also works through a symbolic link.
script=$(readlink -f -- "$0") || exit 1
top=${script%/bin/*}

# Minimal systems lack libatomic. If it is not in a usual place, check that Node.js runs before relying on it.
for library in /usr/lib/*-linux-gnu/libatomic.so.1 /usr/lib64/libatomic.so.1 /usr/lib/libatomic.so.1; do
  [ -e "$library" ] && break
done
if [ ! -e "$library" ] && ! "$top/lib/node" --version >/dev/null; then
  echo "Holdfast's Node.js cannot run on this system. Check that this release is for your processor, and that" >&2
  echo "glibc 2.28 or newer and libatomic are installed. On Debian and Ubuntu, run: apt install libatomic1" >&2
  exit 1
fi

# The loader starts each program from its bundle. Child processes inherit it through this variable.
export NODE_OPTIONS="${NODE_OPTIONS:+$NODE_OPTIONS }--require \"$top/app/tools/bundles.mjs\""

# The CLI would only replace itself with the supervisor, so skipping it makes a machine start sooner.
if [ "$1" = start ]; then
  shift
  export @SERVER_ENVIRONMENT@
  exec "$top/lib/node" @SERVER_FLAGS@ "$top/app/packages/supervisor/src/main.ts" "$@"
fi
exec "$top/lib/node" "$top/app/packages/cli/src/main.ts" "$@"
