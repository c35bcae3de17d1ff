#!/usr/bin/env bash
# Makes an image (holdfast:local, or the name given) from this checkout, without a registry. Its base is the pinned Node
# binary with the libraries it names and a font, and above it the dependencies; both are kept between runs. On top are our
# own files.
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

# Every library of the system that the binary and the addons name, at the path where the loader looks for it. `ldd` fails
# for addons that were built for other kinds of machines.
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

# add_files LIST FROM TAG [INSTRUCTION...]: makes the image TAG from the image FROM and the files that LIST names.
add_files() {
  local list=$1 from=$2 tag=$3
  shift 3
  mkdir "$list.context"
  tar --exclude='*.test.ts' --owner=0 --group=0 -cf "$list.context/files.tar" -T "$list"
  printf '%s\n' "FROM $from" 'ADD files.tar /app/' "$@" > "$list.context/Dockerfile"
  # The classic builder is part of every engine; what it has to say about its age helps nobody.
  DOCKER_BUILDKIT=0 docker build --quiet --tag "$tag" "$list.context" 2>"$stage/complaints" || { cat "$stage/complaints" >&2; exit 1; }
}

dependencies=$base-$(cat pnpm-lock.yaml "$stage/dependencies" | sha256sum | cut -c 1-12)
docker image inspect "$dependencies" >/dev/null 2>&1 || add_files "$stage/dependencies" "$base" "$dependencies" >/dev/null
add_files "$stage/own" "$dependencies" "$image" \
  'ENV HOLDFAST_DATA=/data NODE_OPTIONS=--import=/app/tools/bundles.mjs' 'CMD ["packages/supervisor/src/main.ts"]'
