#!/usr/bin/env bash
# Builds an image from this checkout without a registry. The optional argument is its name (default: holdfast:local).
set -euo pipefail
cd "$(dirname "$0")/.."

node tools/launch.mjs build
exec node_modules/.bin/node tools/release/local-image.ts "$@"
