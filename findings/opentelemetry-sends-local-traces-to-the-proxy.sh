#!/usr/bin/env bash
# Guess: a Node.js program ignores HTTP_PROXY unless NODE_USE_ENV_PROXY is set, and never uses a proxy for 127.0.0.1.
# Seen:  on Node.js 24.5 and newer, OpenTelemetry's exporter 0.302.0 sends its requests to HTTP_PROXY, even for a
#        collector on 127.0.0.1, while fetch in the same process connects directly. NO_PROXY turns this off.
# So:    if a container inherits proxy variables, Holdfast's traces go to the proxy. List the collector in NO_PROXY.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund node@26.10.0 @opentelemetry/api@1.10.0 @opentelemetry/exporter-trace-otlp-proto@0.302.0
cat > send.mjs <<'SCRIPT'
import { once } from "node:events";
import { createServer } from "node:http";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
async function listen(name) {
  const server = createServer((request, response) => (console.log(name), response.end()));
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `http://127.0.0.1:${server.address().port}`;
}
const url = await listen("collector");
process.env.HTTP_PROXY = await listen("proxy");
process.stdout.write("fetch: ");
await fetch(url);
process.stdout.write("exporter: ");
await new Promise((resolve) => new OTLPTraceExporter({ url }).export([], resolve));
process.exit();
SCRIPT
send() { env -i "$@" node_modules/node/bin/node send.mjs; }
{ send; send NO_PROXY=127.0.0.1; } | tee seen
diff seen - <<'SEEN'
fetch: collector
exporter: proxy
fetch: collector
exporter: collector
SEEN
