#!/bin/sh
# Converts the document on standard input to a PDF on standard output. Without arguments it only tries the sandbox.
# Usage: libreoffice-sandbox.sh [EXTENSION]
#
# libreoffice.ts runs it as the first process of new user, mount, network and PID namespaces. So there is no network, and
# all processes end with this one. It builds a root in memory that has the system's programs and fonts, and no other file.
set -eu
PATH=$PATH:/usr/sbin:/sbin
program=$(command -v soffice || command -v libreoffice) || { echo "LibreOffice is not installed" >&2; exit 1; }
program=$(dirname "$(readlink -f "$program")")
[ -x "$program/soffice.bin" ] || { echo "there is no soffice.bin in $program" >&2; exit 1; }

# Any folder will do: the mount is seen only here.
root=/tmp
mount -t tmpfs -o size=512m,nosuid,nodev tmpfs "$root"
mkdir "$root/tmp" "$root/dev" "$root/old"
# Not all of /usr: Holdfast's data may lie in /usr/local or /usr/src.
for path in /bin /sbin /lib /lib64 /usr/bin /usr/sbin /usr/lib /usr/lib64 /usr/share /usr/local/share/fonts \
  /etc/alternatives /etc/fonts /etc/ld.so.cache /etc/libreoffice /var/cache/fontconfig /var/lib/libreoffice \
  "$(dirname "$program")"; do
  if [ ! -e "$path" ] || [ -e "$root$path" ]; then continue; fi
  mkdir -p "$root$(dirname "$path")"
  if [ -L "$path" ] && [ -d "$path" ]; then cp -P "$path" "$root$path" && continue; fi
  if [ -d "$path" ]; then mkdir "$root$path"; else : >"$root$path"; fi
  # A user namespace may not drop these flags from a mount that has them, and systemd sets nosuid for the service.
  mount --bind -o ro,nosuid,nodev "$path" "$root$path"
done
for device in /dev/null /dev/urandom; do
  : >"$root$device"
  mount --bind "$device" "$root$device"
done
echo "root:x:0:0::/tmp:/bin/sh" >"$root/etc/passwd"
cd "$root"
# umount needs /proc, which the sandbox must not have.
ln -s old/proc proc
pivot_root . old
umount --lazy --no-mtab /old
rm /proc
cd /tmp
[ $# -gt 0 ] || exit 0

# No macros, and no updates of linked content.
mkdir -p profile/user
setting() { echo "<item oor:path=\"/org.openoffice.Office.$1\"><prop oor:name=\"$2\"><value>$3</value></prop></item>"; }
{
  echo '<oor:items xmlns:oor="http://openoffice.org/2001/registry">'
  setting Common/Security/Scripting DisableMacrosExecution true
  setting Common/Security/Scripting MacroSecurityLevel 3
  setting Common/Security/Scripting BlockUntrustedRefererLinks true
  setting Common/Filter/PDF/Export MaxImageResolution 150
  echo '</oor:items>'
} >profile/user/registrymodifications.xcu

cat >"document.$1"
ulimit -t 60
export HOME=/tmp LANG=C.UTF-8 LD_LIBRARY_PATH="$program"
convert() {
  setpriv --no-new-privs --bounding-set=-all --inh-caps=-all "$program/soffice.bin" \
    -env:UserInstallation=file:///tmp/profile --headless --norestore --convert-to pdf "document.$1" >&2
}
# With 81 it asks to be started again, after it has made its profile.
convert "$1" || case $? in 81) convert "$1" ;; *) exit ;; esac
[ -e document.pdf ] || exit 0
# One byte more than libreoffice.ts accepts.
head -c 50331649 document.pdf
