#!/usr/bin/env bash
# Guess: a WebDAV server either resumes an interrupted upload (`curl --continue-at`) or refuses it, as HTTP requires.
# Seen:  the handler in golang.org/x/net 0.65.0 and webdav-server 2.6.3 (npm) report success but keep only the resumed part, so
#        the beginning of the file is lost. WsgiDAV 4.4.1 refuses the request and keeps the existing data.
# So:    resume uploads only with a protocol designed for it, such as tus. Our WebDAV server must refuse `Content-Range`.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund webdav-server@2.6.3
python3 -m venv python && python/bin/pip install --quiet wsgidav==4.4.1 cheroot==11.1.2

mkdir go npm wsgidav
cat > server.go <<'GO'
package main

import (
	"net/http"

	"golang.org/x/net/webdav"
)

func main() {
	http.ListenAndServe("127.0.0.1:28081", &webdav.Handler{FileSystem: webdav.Dir("go"), LockSystem: webdav.NewMemLS()})
}
GO
cat > server.cjs <<'JS'
const { PhysicalFileSystem, WebDAVServer } = require("webdav-server").v2;
const server = new WebDAVServer({ port: 28082 });
server.setFileSystem("/", new PhysicalFileSystem("npm"), () => server.start());
JS
go mod init findings 2>/dev/null
go get golang.org/x/net@v0.65.0 2>/dev/null
go build -o go-server server.go
./go-server &
node server.cjs &
python/bin/wsgidav --host 127.0.0.1 --port 28083 --root wsgidav --auth anonymous --quiet &

printf 'beginning end' > film.mp4
for server in go:28081 npm:28082 wsgidav:28083; do
  stored=${server%:*}/film.mp4
  printf beginning > "$stored"
  status=$(curl --silent --retry 60 --retry-connrefused --retry-delay 1 --output /dev/null --write-out '%{http_code}' \
    --continue-at 9 --upload-file film.mp4 "http://127.0.0.1:${server#*:}/film.mp4")
  echo "${server%:*}: $status, stored:" "$(cat "$stored")"
done | tee seen
diff seen - <<'SEEN'
go: 201, stored:  end
npm: 200, stored:  end
wsgidav: 400, stored: beginning
SEEN
