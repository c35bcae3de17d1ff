#!/bin/sh
# Converts the document on standard input, and writes the result to standard output. With only one argument, it checks
# that the converter is installed and that the sandbox works.
# Usage: converter-sandbox.sh libreoffice|ghostscript [EXTENSION pdf|png]
#
# converters.ts runs this script as the first process of new user, mount, network and PID namespaces. There is no
# network, and all processes end with this one. The script builds a root folder in memory that contains the system's
# programs and fonts, and no other files.
set -eu
PATH=$PATH:/usr/sbin:/sbin
converter=$1
if [ "$converter" = libreoffice ]; then
  program=$(command -v soffice || command -v libreoffice) || { echo "LibreOffice is not installed" >&2; exit 1; }
  program=$(dirname "$(readlink -f "$program")")
  [ -x "$program/soffice.bin" ] || { echo "there is no soffice.bin in $program" >&2; exit 1; }
  set -- "${2-}" "${3-}" /etc/libreoffice /var/lib/libreoffice "$(dirname "$program")"
else
  program=$(command -v gs) || { echo "Ghostscript is not installed" >&2; exit 1; }
  program=$(readlink -f "$program")
  set -- "${2-}" "${3-}" /etc/ghostscript /var/lib/ghostscript /etc/papersize "$program"
fi
extension=$1 format=$2
shift 2

# Any folder will do: the mount is seen only here.
root=/tmp
mount -t tmpfs -o size=512m,nosuid,nodev tmpfs "$root"
mkdir "$root/tmp" "$root/dev" "$root/old"
# Not all of /usr: Holdfast's data may lie in /usr/local or /usr/src.
for path in /bin /sbin /lib /lib64 /usr/bin /usr/sbin /usr/lib /usr/lib64 /usr/share /usr/local/share/fonts \
  /etc/alternatives /etc/fonts /etc/ld.so.cache /var/cache/fontconfig "$@"; do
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
export HOME=/tmp LANG=C.UTF-8
unprivileged() { setpriv --no-new-privs --bounding-set=-all --inh-caps=-all "$@" >&2; }

libreoffice() {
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
  ulimit -t 60
  export LD_LIBRARY_PATH="$program"
  set -- "$program/soffice.bin" -env:UserInstallation=file:///tmp/profile --headless --norestore \
    --convert-to "$format" "document.$extension"
  # With 81 it asks to be started again, after it has made its profile.
  unprivileged "$@" || case $? in 81) unprivileged "$@" ;; *) exit ;; esac
}

# PostScript is a programming language, so a file can loop or allocate memory without end. -dSAFER forbids access to
# files and programs, but it is not relied on.
ghostscript() {
  ulimit -t 20
  ulimit -v 1048576
  unprivileged "$program" -q -dSAFER -dBATCH -dNOPAUSE -dEPSCrop -sDEVICE=pdfwrite -dAutoRotatePages=/None \
    -dDownsampleColorImages -dColorImageResolution=300 -sOutputFile=document.pdf "document.$extension"
}

if [ -z "$extension" ]; then
  # A build of Ghostscript whose libraries are outside the system's folders cannot start here.
  [ "$converter" = libreoffice ] || unprivileged "$program" --version
  exit
fi
cat >"document.$extension"
"$converter"
[ -e "document.$format" ] || exit 0
# One byte more than converters.ts accepts. The converter controls this file, so it is read without privileges too.
setpriv --no-new-privs --bounding-set=-all --inh-caps=-all head -c 50331649 "document.$format"
