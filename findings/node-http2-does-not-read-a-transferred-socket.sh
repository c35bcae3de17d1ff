#!/usr/bin/env bash
# Guess: an accepted socket that is transferred to a worker thread can be given to an HTTP/2 server there like any other.
# Seen:  in Node.js 26, that server sends its settings, so the client sees a working connection, but it never reads a
#        request. A transferred socket does not read until it is asked to, and node:http2 does not ask. Calling read(0)
#        first avoids this.
# So:    calls hang without an error on unencrypted connections. Calling read(0) first avoids this.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund node@26.10.0

cat > serve.mjs <<'JS'
import { once } from "node:events";
import http2 from "node:http2";
import net from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";
if (isMainThread) {
  for (const startsReading of [false, true]) {
    const worker = new Worker(import.meta.filename, { workerData: startsReading });
    const server = net.createServer((socket) => worker.postMessage(socket, [socket])).listen(0, "127.0.0.1");
    await once(server, "listening");
    const session = http2.connect(`http://127.0.0.1:${server.address().port}`);
    await once(session, "remoteSettings");
    const answered = once(session.request(), "response").then(() => "answered");
    console.log(`${startsReading ? "with" : "without"} read(0): connected, ${await Promise.race([answered, delay(3000, "no answer")])}`);
  }
  process.exit(0);
} else {
  const server = http2.createServer((_request, response) => response.end());
  parentPort.on("message", (socket) => {
    if (workerData) socket.read(0);
    server.emit("connection", socket);
  });
}
JS
node_modules/.bin/node serve.mjs | tee seen
diff seen - <<'SEEN'
without read(0): connected, no answer
with read(0): connected, answered
SEEN
