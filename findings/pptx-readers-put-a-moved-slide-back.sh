#!/usr/bin/env bash
# Guess: a PPTX reader returns the slides in presentation order.
# Seen:  after the last slide is moved to the front, pptxtojson 2.2.0 and node-pptx-parser 1.0.1 still return it last. The order
#        is defined by the slide list in presentation.xml, not by the part names. anydoc 0.2.4 and python-pptx follow the list.
# So:    a preview or thumbnail from the first two libraries can start with the wrong slide. Our reader must follow the list.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund pptxtojson@2.2.0 node-pptx-parser@1.0.1 @firecrawl/anydoc-wasm@0.2.4
python3 -m venv python && python/bin/pip install --quiet python-pptx==1.0.2

cat > write.py <<'PY'
from pptx import Presentation
talk = Presentation()
for title in ["Plan", "Costs", "Welcome"]:
    talk.slides.add_slide(talk.slide_layouts[5]).shapes.title.text = title
order = talk.element.sldIdLst
order.insert(0, order[-1])
talk.save("talk.pptx")
print("python-pptx:", *(slide.shapes.title.text for slide in Presentation("talk.pptx").slides))
PY
cat > read.mjs <<'JS'
import { readFileSync } from "node:fs";
import { initSync, toMarkdownBytes } from "@firecrawl/anydoc-wasm";
import Parser from "node-pptx-parser";
import { parse } from "pptxtojson/dist/index.js";
const bytes = new Uint8Array(readFileSync("talk.pptx"));
const show = (name, read) => console.log(`${name}:`, ...JSON.stringify(read).match(/Plan|Costs|Welcome/g));
initSync({ module: readFileSync("node_modules/@firecrawl/anydoc-wasm/anydoc_wasm_bg.wasm") });
show("anydoc", toMarkdownBytes(bytes));
show("pptxtojson", (await parse(bytes.buffer)).slides.map(({ elements }) => elements[0].content));
show("node-pptx-parser", (await new (Parser.default ?? Parser)("talk.pptx").extractText()).map(({ text }) => text));
JS
{ python/bin/python write.py; node read.mjs; } | tee seen
diff seen - <<'SEEN'
python-pptx: Welcome Plan Costs
anydoc: Welcome Plan Costs
pptxtojson: Plan Costs Welcome
node-pptx-parser: Plan Costs Welcome
SEEN
