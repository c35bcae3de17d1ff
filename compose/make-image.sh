#!/usr/bin/env bash
# Makes an image (holdfast:local, or the name given) from this checkout, without a registry. Its base is the pinned Node
# binary with the libraries it names and is kept between runs; above it are a layer of dependencies and one of ours.
set -euo pipefail
cd "$(dirname "$0")/.."

image=${1:-holdfast:local}
node_binary=node_modules/nodejs/bin/node
node tools/launch.mjs build

stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT

"$node_binary" tools/runtime-files.ts > "$stage/files"

# Every library of the system that the binary and the addons name, at the path where the loader looks for it. `ldd` fails
# for addons that were built for other kinds of machines.
addons=$(grep '^node_modules/' "$stage/files" | xargs -I{} find {} -name '*.node' -not -path '*musl*')
libraries=$(for object in "$node_binary" $addons; do ldd "$object" 2>/dev/null || true; done |
  grep -v node_modules | grep -o '/[^ ]*' | sort -u)
base=holdfast-base:$("$node_binary" --version)-$(echo "$libraries" | xargs stat -Lc '%n %s' | sha256sum | cut -c 1-12)
if ! docker image inspect "$base" >/dev/null 2>&1; then
  mkdir -p "$stage/base"/{bin,tmp,data,etc,app}
  chmod 1777 "$stage/base/tmp"
  cp "$node_binary" "$stage/base/bin/node"
  for library in $libraries; do
    mkdir -p "$stage/base$(dirname "$library")"
    cp -Lu "$library" "$stage/base$library"
  done
  printf 'root:x:0:0:root:/:/bin/node\n' > "$stage/base/etc/passwd"
  printf 'hosts: files dns\n' > "$stage/base/etc/nsswitch.conf"
  tar -C "$stage/base" -cf - . | docker import --change 'WORKDIR /app' --change 'ENTRYPOINT ["/bin/node"]' - "$base" >/dev/null
fi

mkdir -p "$stage/context/.git"
tar --exclude='*.test.ts' -cf - -T "$stage/files" | tar -C "$stage/context" -xf -
cat > "$stage/context/Dockerfile" <<END
FROM $base
COPY node_modules /app/node_modules
COPY package.json /app/
COPY packages /app/packages
COPY .git /app/.git
ENV HOLDFAST_DATA=/data
CMD ["packages/supervisor/src/main.ts"]
END
# The classic builder is part of every engine; what it has to say about its age helps nobody.
DOCKER_BUILDKIT=0 docker build --quiet --tag "$image" "$stage/context" 2>"$stage/complaints" || { cat "$stage/complaints" >&2; exit 1; }
