#!/usr/bin/env bash
# Guess: a sync client that notices a restore through `oc:data-fingerprint` keeps its newer file, whatever the server now has
#        under that name.
# Seen:  nextcloudcmd 3.7.3 and owncloudcmd 2.11.0 keep it if the server has an older file of that name. If the server has a
#        folder of that name, both delete the newer file and make no conflicted copy, even though the folder has
#        another id and ETag. They keep the file if their journal was deleted first. An error for the folder's listing
#        only postpones the deletion.
# So:    after a restore, Holdfast pauses every desktop client until it starts with an empty journal (ADR 81).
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
      <oc:permissions>DNVWCK</oc:permissions><oc:data-fingerprint>{Path("fingerprint").read_text().strip()}</oc:data-fingerprint>
      </d:prop><d:status>HTTP/1.1 200 OK</d:status></d:propstat></d:response>"""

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
        capabilities = {"core": {"status": status}}
        data = {"capabilities": capabilities, "id": "ada", "display-name": "Ada"}
        self.answer(200, json.dumps({**status, "ocs": {"meta": {"statuscode": 100}, "data": data}}).encode(), {})

    def do_PUT(self):
        self.file.write_bytes(self.body)
        self.answer(201, b"", {"ETag": etag(self.file), "OC-FileId": self.file.stat().st_ino, "X-OC-MTime": "accepted"})

    def do_PROPFIND(self):
        if self.file.name == "report" and Path("refuse").exists():
            return self.answer(403, b"", {})
        rows = [describe(self.href + "/", self.file), *(describe(f"{self.href}/{one.name}", one) for one in self.file.glob("*"))]
        body = f'<d:multistatus xmlns:d="DAV:" xmlns:oc="http://owncloud.org/ns">{"".join(rows)}</d:multistatus>'
        self.answer(207, body.encode(), {"Content-Type": "application/xml; charset=utf-8"})

HTTPServer(("127.0.0.1", 28092), Handler).serve_forever()
PY
python3 server.py 2>/dev/null &
echo '*~' > exclude.lst
curl --silent --retry 20 --retry-connrefused --retry-delay 1 --output /dev/null http://127.0.0.1:28092/status.php

run() { HOME=$PWD timeout 60 "$1" --non-interactive --user ada --password example --exclude exclude.lst laptop http://127.0.0.1:28092 >log 2>&1 || true; }
for program in nextcloudcmd owncloudcmd; do
  for case in file folder "folder, listing refused" "folder, listing refused once" "folder, journal deleted"; do
    rm -rf server laptop
    mkdir server laptop
    echo before > fingerprint
    echo other > server/other
    echo "newest work" > server/report
    touch --date 2026-02-01 server/report
    run $program
    grep -q "newest work" laptop/report
    # The restore brings back what had this name earlier.
    mv server/report lost
    if [ "$case" = file ]; then echo old > server/report; else mkdir server/report && echo old > server/report/draft; fi
    touch --date 2026-01-01 server/report
    echo after > fingerprint
    if [[ $case = *refused* ]]; then touch refuse; fi
    if [[ $case = *journal* ]]; then rm laptop/.*sync_*.db*; fi
    run $program
    rm -f refuse
    if [[ $case = *once ]]; then run $program; fi
    if grep -rq "newest work" laptop server; then state=kept; else state=deleted; fi
    echo "$program, older $case: newer file $state"
  done
done | tee seen
diff seen - <<'SEEN'
nextcloudcmd, older file: newer file kept
nextcloudcmd, older folder: newer file deleted
nextcloudcmd, older folder, listing refused: newer file kept
nextcloudcmd, older folder, listing refused once: newer file deleted
nextcloudcmd, older folder, journal deleted: newer file kept
owncloudcmd, older file: newer file kept
owncloudcmd, older folder: newer file deleted
owncloudcmd, older folder, listing refused: newer file kept
owncloudcmd, older folder, listing refused once: newer file deleted
owncloudcmd, older folder, journal deleted: newer file kept
SEEN
