#!/usr/bin/env bash
# Guess: merging Monday's full backup with Tuesday's changes gives what a full backup on Tuesday would have held.
# Seen:  dar 2.7.8 (`dar -+ merged -A monday -@ tuesday`) keeps Monday's content of a changed file, and brings back a deleted
#        file. Only new files come from Tuesday. Swapping the two archives gives the expected result.
# So:    if you merge in chronological order and delete the originals, you lose Tuesday's changes. Name the newer archive first.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get install -y -qq dar=2.7.8-2+b9 >/dev/null

mkdir files
echo "Monday's text" > files/changed.txt
echo "Monday's text" > files/deleted.txt
touch --date '2026-06-01 12:00' files/*
dar -Q -c monday -R files >/dev/null
rm files/deleted.txt
echo "Tuesday's text" | tee files/changed.txt > files/new.txt
dar -Q -c tuesday -A monday -R files >/dev/null

merge() {
  dar -Q -+ "from-$1" -A "$1" -@ "$2" >/dev/null
  mkdir "$1-first"
  dar -Q -x "from-$1" -R "$1-first" --deleted=ignore >/dev/null
  grep --recursive "" "$1-first" | sort
}
{
  merge monday tuesday
  merge tuesday monday
} | tee seen
diff seen - <<'SEEN'
monday-first/changed.txt:Monday's text
monday-first/deleted.txt:Monday's text
monday-first/new.txt:Tuesday's text
tuesday-first/changed.txt:Tuesday's text
tuesday-first/new.txt:Tuesday's text
SEEN
