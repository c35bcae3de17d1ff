#!/usr/bin/env bash
# Guess: when the server's `oc:data-fingerprint` changes, a sync client uploads the files that the server has lost instead of
#        deleting them, whatever happens to other files.
# Seen:  nextcloudcmd 3.7.3 and owncloudcmd 2.11.0 save the fingerprint only after a run without any error. If one unrelated file
#        has exceeded the quota since the first run, they have none to compare, and permanently delete the last copy of a file
#        after a restore. If the error began later, they keep the old fingerprint, and undo every later deletion on the server.
# So:    a new fingerprint protects only clients that sync without errors. Holdfast pauses the others after a restore.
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
        if self.file.name == "too-large":
            return self.answer(507, b"", {})
        self.file.write_bytes(self.body)
        self.answer(201, b"", {"ETag": etag(self.file), "OC-FileId": self.file.stat().st_ino, "X-OC-MTime": "accepted"})

    def do_PROPFIND(self):
        rows = [describe(self.href + "/", self.file), *(describe(f"{self.href}/{one.name}", one) for one in self.file.glob("*"))]
        body = f'<d:multistatus xmlns:d="DAV:" xmlns:oc="http://owncloud.org/ns">{"".join(rows)}</d:multistatus>'
        self.answer(207, body.encode(), {"Content-Type": "application/xml; charset=utf-8"})

HTTPServer(("127.0.0.1", 28091), Handler).serve_forever()
PY
python3 server.py 2>/dev/null &
echo '*~' > exclude.lst
curl --silent --retry 20 --retry-connrefused --retry-delay 1 --output /dev/null http://127.0.0.1:28091/status.php

# A run that includes the file "too-large" ends with 1.
run() { HOME=$PWD "$1" --non-interactive --user ada --password example --exclude exclude.lst laptop http://127.0.0.1:28091 >log 2>&1 || true; }
save() { echo "$1" > "laptop/$1" && touch --date 2026-01-01 "laptop/$1"; }
state() { if [ -e "laptop/$1" ]; then echo kept; else echo deleted; fi; }
for program in nextcloudcmd owncloudcmd; do
  for errors in never always later; do
    rm -rf server laptop
    mkdir server laptop
    echo before > fingerprint
    echo other | tee server/other > server/obsolete
    save newest
    if [ $errors = always ]; then save too-large; fi
    run $program
    if [ $errors = later ]; then save too-large; fi
    # The restore loses a file that was synced.
    rm server/newest
    echo after > fingerprint
    run $program
    lost=$(state newest)
    # Somebody deletes a file on purpose.
    rm server/obsolete
    run $program
    echo "$program, errors $errors: lost file $lost, obsolete file $(state obsolete)"
  done
done | tee seen
diff seen - <<'SEEN'
nextcloudcmd, errors never: lost file kept, obsolete file deleted
nextcloudcmd, errors always: lost file deleted, obsolete file deleted
nextcloudcmd, errors later: lost file kept, obsolete file kept
owncloudcmd, errors never: lost file kept, obsolete file deleted
owncloudcmd, errors always: lost file deleted, obsolete file deleted
owncloudcmd, errors later: lost file kept, obsolete file kept
SEEN
