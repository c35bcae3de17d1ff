#!/usr/bin/env bash
# Builds an image from this checkout without a registry. The optional argument is its name (default: holdfast:local).
# The image has three layers: Node.js with its libraries and fonts, the dependencies, and Holdfast's own files.
# The first two layers are reused between runs.
set -euo pipefail
cd "$(dirname "$0")/.."

image=${1:-holdfast:local}
node_binary=node_modules/nodejs/bin/node
node tools/launch.mjs build

stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT

"$node_binary" tools/runtime-files.ts > "$stage/files"
grep '^node_modules/\.pnpm/' "$stage/files" > "$stage/dependencies"
grep -v '^node_modules/\.pnpm/' "$stage/files" > "$stage/own"

# Finds the system libraries that Node.js and the native addons link to. Errors from `ldd` are ignored, because it fails
# for addons that were built for other platforms.
addons=$(find $(cat "$stage/dependencies") -name '*.node' -not -path '*musl*')
libraries=$(for object in "$node_binary" $addons; do ldd "$object" 2>/dev/null || true; done |
  grep -v node_modules | grep -o '/[^ ]*' | sort -u)
# Without fonts, thumbnails of documents have no text.
fonts=$(ls packages/web/node_modules/pdfjs-dist/standard_fonts/{*.ttf,LICENSE_LIBERATION})
base=holdfast-base:$("$node_binary" --version)-$(echo "$libraries" "$fonts" | xargs stat -Lc '%n %s' | sha256sum | cut -c 1-12)
if ! docker image inspect "$base" >/dev/null 2>&1; then
  mkdir -p "$stage/base"/{bin,tmp,data,etc,app,usr/share/fonts}
  chmod 1777 "$stage/base/tmp"
  cp "$node_binary" "$stage/base/bin/node"
  cp $fonts "$stage/base/usr/share/fonts"
  for library in $libraries; do
    mkdir -p "$stage/base$(dirname "$library")"
    cp -Lu "$library" "$stage/base$library"
  done
  printf 'root:x:0:0:root:/:/bin/node\n' > "$stage/base/etc/passwd"
  printf 'hosts: files dns\n' > "$stage/base/etc/nsswitch.conf"
  tar -C "$stage/base" -cf - . | docker import --change 'WORKDIR /app' --change 'ENTRYPOINT ["/bin/node"]' - "$base" >/dev/null
fi

# add_files LIST FROM TAG [INSTRUCTION...] builds the image TAG by adding the files in LIST to the image FROM.
add_files() {
  local list=$1 from=$2 tag=$3
  shift 3
  mkdir "$list.context"
  tar --exclude='*.test.ts' --owner=0 --group=0 -cf "$list.context/files.tar" -T "$list"
  printf '%s\n' "FROM $from" 'ADD files.tar /app/' "$@" > "$list.context/Dockerfile"
  # Every Docker engine includes the legacy builder. Its deprecation warning is hidden unless the build fails.
  DOCKER_BUILDKIT=0 docker build --quiet --tag "$tag" "$list.context" 2>"$stage/complaints" || { cat "$stage/complaints" >&2; exit 1; }
}

dependencies=$base-$(cat pnpm-lock.yaml "$stage/dependencies" | sha256sum | cut -c 1-12)
docker image inspect "$dependencies" >/dev/null 2>&1 || add_files "$stage/dependencies" "$base" "$dependencies" >/dev/null
add_files "$stage/own" "$dependencies" "$image" \
  'ENV HOLDFAST_DATA=/data NODE_OPTIONS=--import=/app/tools/bundles.mjs' 'CMD ["packages/supervisor/src/main.ts"]'
