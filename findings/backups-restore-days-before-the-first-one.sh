#!/usr/bin/env bash
# Guess: restoring a folder as it was in January fails if the first backup is from March.
# Seen:  rdiff-backup 2.2.6 (`restore --at`) and duplicity 3.2.1 (`restore --time`) restore the files from March and report
#        success without a warning.
# So:    a successful restore does not prove that you have the files from the requested date. Compare the date with the list of
#        backups first (`list increments`, `collection-status`).
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get install -y -qq librsync-dev libacl1-dev >/dev/null
python3 -m venv python
# duplicity depends on a client for every cloud; a backup on disk needs none of them.
python/bin/pip install --quiet --no-deps rdiff-backup==2.2.6 duplicity==3.2.1 pyyaml==6.0.3 fasteners==0.20

mkdir files
echo "written in March" > files/accounts.txt
march=$(date --date 2026-03-02 +%s)
export HOME=$folder
{
  python/bin/rdiff-backup --api-version 201 --current-time "$march" backup files by-rdiff-backup
  python/bin/rdiff-backup --api-version 201 restore --at 2026-01-01 by-rdiff-backup first
  python/bin/duplicity backup --no-encryption --current-time "$march" files "file://$folder/by-duplicity"
  python/bin/duplicity restore --no-encryption --time 2026-01-01 "file://$folder/by-duplicity" second
} > log
{
  echo "rdiff-backup, 1 January: $(cat first/accounts.txt)"
  echo "duplicity, 1 January: $(cat second/accounts.txt)"
} | tee seen
diff seen - <<'SEEN'
rdiff-backup, 1 January: written in March
duplicity, 1 January: written in March
SEEN
