#!/usr/bin/env bash
# Guess: on a disk that ignores case, `cp img.jpg IMG.JPG` refuses, because both names are the same file.
# Seen:  exfat-fuse 1.3.0 reports another inode for each spelling of a name. `cp` and Python's `shutil.copyfile` therefore
#        take them for two files. They empty the photo, and report success.
# So:    on a camera's card that is mounted with FUSE, change the case of a name with `mv`, and never by copying. Equal inodes
#        cannot tell a sync client that two names are one file, so `holdfast sync` looks at the folder's listing instead.
# This script needs root and Debian 12.
set -euo pipefail
folder=$(mktemp -d)
device=
trap 'cd /; umount "$folder/card" || true; [ -z "$device" ] || losetup -d "$device"; rm -rf "$folder"' EXIT
cd "$folder"
apt-get -qq -o APT::Sandbox::User=root download exfat-fuse=1.3.0+git20220115-2 exfatprogs=1.2.0-1+deb12u1 libfuse2
for package in ./*.deb; do dpkg-deb -x "$package" root; done
export PATH="$folder/root/sbin:$folder/root/usr/sbin:$PATH"
LD_LIBRARY_PATH=$(dirname "$(find "$folder/root" -name 'libfuse.so.2')")
export LD_LIBRARY_PATH

truncate -s 8M image && mkfs.exfat image >/dev/null
device=$(losetup --find --show image)
mkdir card && mount.exfat-fuse "$device" card >/dev/null
for name in cp python mv; do echo "a holiday photo" >"card/$name.jpg"; done
{
  echo "inodes: $(stat -c %i card/cp.jpg card/CP.JPG | sort -u | wc -l)"
  cp card/cp.jpg card/CP.JPG
  python3 -c 'import shutil; shutil.copyfile("card/python.jpg", "card/PYTHON.JPG")'
  mv card/mv.jpg card/MV.JPG
  for name in cp python mv; do echo "$name: $(wc -c <"card/$name.jpg") bytes"; done
} | tee seen
diff seen - <<'SEEN'
inodes: 2
cp: 0 bytes
python: 0 bytes
mv: 16 bytes
SEEN
