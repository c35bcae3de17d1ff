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
