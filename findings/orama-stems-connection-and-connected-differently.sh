#!/usr/bin/env bash
# Guess: the stemmers of @orama/stemmers give the same stems as Snowball's for English, German and Spanish.
# Seen:  the German and Spanish stemmers of version 3.1.18 agreed with Snowball 2.2.0 on 4,139 words. The English stemmer follows
#        Porter's older algorithm, but removes one letter too many with "ion". "connection" becomes "connec", while "connected"
#        becomes "connect". Porter's paper uses these very words as its example of a shared stem.
# So:    an index of these stems does not find "protection" for "protect". Holdfast uses the stemmer only to confirm inflections,
#        and finds such nouns by their prefix.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund @orama/stemmers@3.1.18
python3 -m venv python
python/bin/pip install --quiet snowballstemmer==2.2.0

words=(connected connection protect protection express expression)
{
  python/bin/python -c 'import sys, snowballstemmer
for name in "porter", "english": print("Snowball", name, *snowballstemmer.stemmer(name).stemWords(sys.argv[1:]))' "${words[@]}"
  node --input-type=module -e 'import { stemmer } from "@orama/stemmers/english";
console.log("Orama", ...process.argv.slice(1).map((word) => stemmer(word)))' "${words[@]}"
} | tee seen
diff seen - <<'SEEN'
Snowball porter connect connect protect protect express express
Snowball english connect connect protect protect express express
Orama connect connec protect protec express expres
SEEN
