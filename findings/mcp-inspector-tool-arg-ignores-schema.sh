#!/usr/bin/env bash
# Guess: `mcp-inspector --cli --tool-arg version=31` sends a string if the tool's schema declares a string.
# Seen:  @modelcontextprotocol/inspector 2.12.0 parses every value as JSON if it can, whatever the schema says. It sends
#        the number 31, and turns the text 1.10 into the number 1.1. mcporter 0.12.3 follows the schema.
# So:    Holdfast's tool `write` accepts a number as its `version`. To send text exactly, use --tool-args-json.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
npm install --ignore-scripts --no-audit --no-fund --silent --prefix . @modelcontextprotocol/inspector@2.12.0 mcporter@0.12.3
export HOME=$folder PATH=$folder/node_modules/.bin:$PATH
url=http://127.0.0.1:25701/mcp

cat > server.mjs <<'JS'
import { appendFileSync } from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
const inputSchema = { type: "object", properties: { version: { type: "string" }, text: { type: "string" } } };
createServer(async (request, response) => {
  if (request.method !== "POST") return response.writeHead(405).end();
  const { id, method, params } = await json(request);
  if (id === undefined) return response.writeHead(202).end();
  if (method === "tools/call") appendFileSync("seen", `${JSON.stringify(params.arguments)}\n`);
  const result = {
    initialize: { protocolVersion: "2025-11-25", capabilities: { tools: {} }, serverInfo: { name: "echo", version: "1" } },
    "tools/list": { tools: [{ name: "write", inputSchema }] },
    "tools/call": { content: [] },
  }[method];
  const answer = result ? { result } : { error: { code: -32601, message: "Method not found" } };
  response.writeHead(200, { "Content-Type": "application/json" }).end(JSON.stringify({ jsonrpc: "2.0", id, ...answer }));
}).listen(25701, "127.0.0.1");
JS
node server.mjs &
curl --silent --retry 30 --retry-connrefused --retry-delay 1 $url

call() { mcp-inspector --cli $url --transport http --method tools/call --tool-name write "$@" >/dev/null; }
call --tool-arg version=31 text=1.10
call --tool-args-json '{"version":"31","text":"1.10"}'
echo "{\"mcpServers\":{\"echo\":{\"baseUrl\":\"$url\"}},\"imports\":[]}" > mcporter.json
mcporter --config mcporter.json call echo.write version=31 text=1.10 >/dev/null
cat seen
diff seen - <<'SEEN'
{"version":31,"text":1.1}
{"version":"31","text":"1.10"}
{"version":"31","text":"1.10"}
SEEN
