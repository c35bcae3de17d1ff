#!/usr/bin/env bash
# Guess: pdfjs-dist declares Apache-2.0, and the Liberation fonts are under the SIL Open Font License, so a web app that
#        serves the package's standard fonts needs to provide no source code.
# Seen:  pdfjs-dist 6.5.438 contains version 1.07.4 of the fonts, which predates that licence. Their licence file grants
#        the GNU General Public License, version 2, with an exception for documents that embed a font.
# So:    a licence check that reads only package.json misses them. Holdfast's notices list the fonts and their source code.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
tar -xzf "$(npm pack --silent pdfjs-dist@6.5.438)"
cd package

{
  node -p 'require("./package.json").license'
  grep -ao 'Version [0-9.]*' standard_fonts/LiberationSans-Regular.ttf | sort -u
  grep -o 'GNU General Public License v\.2\|Open Font License' standard_fonts/LICENSE_LIBERATION | sort -u
} | tee ../seen
diff ../seen - <<'SEEN'
Apache-2.0
Version 1.07.4
GNU General Public License v.2
SEEN
