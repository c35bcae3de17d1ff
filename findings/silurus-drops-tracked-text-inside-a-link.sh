#!/usr/bin/env bash
# Guess: @silurus/ooxml reads tracked changes wherever a run may stand, so inserted text inside a link is kept.
# Seen:  version 0.90.2 keeps an insertion in a paragraph and plain text in a link, but omits an insertion in a link
#        from the body, although it lists that insertion among the revisions.
# So:    a preview would lack that text. Holdfast turns such links into ordinary text first.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund @silurus/ooxml@0.90.2
python3 -m pip install --quiet --target python python-docx==1.2.0

PYTHONPATH=python python3 - <<'PYTHON'
import docx
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls
run = lambda text: f"<w:r><w:t>{text}</w:t></w:r>"
inserted = lambda number, text: f'<w:ins w:id="{number}" w:author="A">{run(text)}</w:ins>'
link = f'<w:hyperlink w:anchor="_top">{run("Linked")}{inserted(2, "Both")}</w:hyperlink>'
document = docx.Document()
document.element.body.insert(0, parse_xml(f'<w:p {nsdecls("w")}>{inserted(1, "Inserted")}{link}</w:p>'))
document.save("tracked.docx")
assert docx.Document("tracked.docx").element.xpath("//w:t/text()") == ["Inserted", "Linked", "Both"]
PYTHON
cat > read.mjs <<'JS'
import assert from "node:assert";
import { readFileSync } from "node:fs";
import { materializeDocxDocument } from "@silurus/ooxml/node";
const { body, revisions } = await materializeDocxDocument(readFileSync("tracked.docx"));
assert.deepEqual(revisions.map(({ text }) => text), ["Inserted", "Both"]);
const found = ["Inserted", "Linked", "Both"].filter((text) => JSON.stringify(body).includes(`"${text}"`));
assert.deepEqual(found, ["Inserted", "Linked"]);
console.log("silurus read only", found);
JS
node read.mjs
