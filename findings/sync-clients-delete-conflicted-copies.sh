#!/usr/bin/env bash
# Guess: a sync client never deletes a file that it has not uploaded. A conflicted copy prevents its folder from being deleted, as
#        a new file does.
# Seen:  nextcloudcmd 3.7.3 and owncloudcmd 2.11.0 do not upload conflicted copies. When a folder is deleted on the server, a
#        conflicted copy directly inside it survives. A conflicted copy in a subfolder is deleted permanently, although it is the
#        only copy of that work, and the clients exit with code 0. If the server's capabilities include `uploadConflictFiles:
#        true`, they upload the copy.
# So:    a server should state that capability. Holdfast does.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
apt-get install -y -qq nextcloud-desktop-cmd=3.7.3-1+deb12u2 owncloud-client-cmd=2.11.0.8354+dfsg-1+b1 >/dev/null

cat > server.py <<'PY'
"""As much of the sync protocol as this needs, over the folder "server"."""
import hashlib, json, re
from email.utils import formatdate
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from urllib.parse import quote, unquote, urlsplit

def etag(path):
    inside = "".join(one.name + etag(one) for one in sorted(path.iterdir())).encode() if path.is_dir() else path.read_bytes()
    return hashlib.sha1(inside).hexdigest()

def describe(href, path):
    kind = "<d:collection/>" if path.is_dir() else ""
    return f"""<d:response><d:href>{quote(href)}</d:href><d:propstat><d:prop><d:resourcetype>{kind}</d:resourcetype>
      <d:getetag>"{etag(path)}"</d:getetag><d:getcontentlength>{path.stat().st_size}</d:getcontentlength>
      <d:getlastmodified>{formatdate(path.stat().st_mtime, usegmt=True)}</d:getlastmodified><oc:id>{path.stat().st_ino}</oc:id>
      <oc:permissions>DNVWCK</oc:permissions></d:prop><d:status>HTTP/1.1 200 OK</d:status></d:propstat></d:response>"""

class Handler(BaseHTTPRequestHandler):
    def parse_request(self):
        is_parsed = super().parse_request()
        self.href = unquote(urlsplit(self.path).path).rstrip("/")
        self.file = Path("server", re.sub(r"^/remote.php/(webdav|dav/files/ada)/*", "", self.href).lstrip("/"))
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        return is_parsed

    def answer(self, status, body, headers):
        self.send_response(status)
        for name, value in {"Content-Length": len(body), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        if self.href.startswith("/remote.php"):
            return self.answer(200, self.file.read_bytes(), {"ETag": etag(self.file)})
        status = {"installed": True, "version": "10.11.0.0", "versionstring": "10.11.0"}
        capabilities = {"core": {"status": status}, **json.loads(Path("capabilities").read_text())}
        data = {"capabilities": capabilities, "id": "ada", "display-name": "Ada"}
        self.answer(200, json.dumps({**status, "ocs": {"meta": {"statuscode": 100}, "data": data}}).encode(), {})

    def do_PUT(self):
        self.file.write_bytes(self.body)
        self.answer(201, b"", {"ETag": etag(self.file), "OC-FileId": self.file.stat().st_ino, "X-OC-MTime": "accepted"})

    def do_PROPFIND(self):
        rows = [describe(self.href + "/", self.file), *(describe(f"{self.href}/{one.name}", one) for one in self.file.glob("*"))]
        body = f'<d:multistatus xmlns:d="DAV:" xmlns:oc="http://owncloud.org/ns">{"".join(rows)}</d:multistatus>'
        self.answer(207, body.encode(), {"Content-Type": "application/xml; charset=utf-8"})

HTTPServer(("127.0.0.1", 28090), Handler).serve_forever()
PY
python3 server.py 2>/dev/null &
echo '{}' > capabilities
echo '*~' > exclude.lst
curl --silent --retry 20 --retry-connrefused --retry-delay 1 --output /dev/null http://127.0.0.1:28090/status.php

run() { HOME=$PWD "$1" --non-interactive --user ada --password example --exclude exclude.lst laptop http://127.0.0.1:28090 >log 2>&1; }
for program in nextcloudcmd owncloudcmd; do
  for case in 'project {}' 'project/drafts {}' 'project/drafts {"uploadConflictFiles":true}'; do
    read -r place capabilities <<< "$case"
    echo "$capabilities" > capabilities
    rm -rf server laptop trash
    mkdir -p "server/$place" laptop trash
    echo other | tee server/other > "server/$place/report"
    run $program
    echo 'my work' > "laptop/$place/report" && touch --date 2026-01-01 "laptop/$place/report"
    echo theirs > "server/$place/report"
    run $program
    grep -rl 'my work' laptop | grep -q 'conflicted copy'
    mv server/project trash/
    run $program
    kept=$({ grep -rl 'my work' laptop server trash || true; } | cut -d/ -f1)
    echo "$program $case: kept in ${kept:-no place}"
  done
done | tee seen
diff seen - <<'SEEN'
nextcloudcmd project {}: kept in laptop
nextcloudcmd project/drafts {}: kept in no place
nextcloudcmd project/drafts {"uploadConflictFiles":true}: kept in trash
owncloudcmd project {}: kept in laptop
owncloudcmd project/drafts {}: kept in no place
owncloudcmd project/drafts {"uploadConflictFiles":true}: kept in trash
SEEN
