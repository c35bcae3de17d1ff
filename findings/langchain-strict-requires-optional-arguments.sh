#!/usr/bin/env bash
# Guess: convert_to_openai_tool(tool, strict=True) leaves a way to omit an optional argument, by allowing null.
# Seen:  langchain-core 1.9.8 makes the argument required and keeps its type, so neither omitting it nor null is valid.
#        An argument whose schema already allows null keeps that choice.
# So:    an optional argument of an MCP tool must allow null, or a model in strict mode has to invent a value for it.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
python3 -m venv venv
venv/bin/pip install --quiet --no-compile --disable-pip-version-check langchain-core==1.9.8

venv/bin/python - <<'PY' | tee seen
import json
from langchain_core.tools import StructuredTool
from langchain_core.utils.function_calling import convert_to_openai_tool

for version in ({"type": "string"}, {"anyOf": [{"type": "string"}, {"type": "null"}]}):
    schema = {"type": "object", "properties": {"path": {"type": "string"}, "version": version}, "required": ["path"]}
    tool = StructuredTool(name="write", description="Writes.", args_schema=schema, func=print)
    result = convert_to_openai_tool(tool, strict=True)["function"]["parameters"]
    print(json.dumps(result["required"]), json.dumps(result["properties"]["version"]))
PY
diff seen - <<'SEEN'
["path", "version"] {"type": "string"}
["path", "version"] {"anyOf": [{"type": "string"}, {"type": "null"}]}
SEEN
