#!/usr/bin/env bash
# Guess: backup tools copy every file with a changed modification time, which file systems store to the nanosecond.
# Seen:  rdiff-backup 2.2.6, duplicity 3.2.1 and rsync 3.5.0 compare whole seconds. If a file is saved again, with the same size,
#        within the second in which they read it, every later backup keeps the old content.
# So:    changes to notes, counters and databases that are in use during a backup may never be backed up. For rsync,
#        `--modify-window=-1` compares the full timestamp. The other two tools have no such option.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get install -y -qq librsync-dev libacl1-dev rsync=3.5.0+ds1-0+deb12u1 >/dev/null
python3 -m venv python
# duplicity depends on a client for every cloud; a backup on disk needs none of them.
python/bin/pip install --quiet --no-deps rdiff-backup==2.2.6 duplicity==3.2.1 pyyaml==6.0.3 fasteners==0.20

export HOME=$folder
mkdir files
save_and_back_up() {
  echo "$1" > files/count.txt
  touch --date "2026-03-02 10:00:00.$2" files/count.txt
  rsync --archive files/ by-rsync
  rsync --archive --modify-window=-1 files/ by-rsync-exactly
  python/bin/rdiff-backup --api-version 201 --current-time "$3" backup files by-rdiff-backup
  python/bin/duplicity backup --no-encryption --current-time "$3" files "file://$folder/by-duplicity"
}
{
  save_and_back_up 17 2 "$(date --date 2026-03-03 +%s)"
  save_and_back_up 18 7 "$(date --date 2026-03-04 +%s)"
  python/bin/duplicity restore --no-encryption "file://$folder/by-duplicity" restored
} > log
{
  echo "rsync: $(cat by-rsync/count.txt)"
  echo "rsync --modify-window=-1: $(cat by-rsync-exactly/count.txt)"
  echo "rdiff-backup: $(cat by-rdiff-backup/count.txt)"
  echo "duplicity: $(cat restored/count.txt)"
} | tee seen
diff seen - <<'SEEN'
rsync: 17
rsync --modify-window=-1: 18
rdiff-backup: 17
duplicity: 17
SEEN
