#!/usr/bin/env bash
# Guess: a workbook that other programs open also opens in @silurus/ooxml.
# Seen:  version 0.90.2 refuses a workbook without xl/styles.xml, which is an optional part. openpyxl 3.1.5 reads it.
# So:    the smallest exports, with values only, have no preview. Add an empty style sheet first.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund @silurus/ooxml@0.90.2
python3 -m pip install --quiet --target python openpyxl==3.1.5

PYTHONPATH=python python3 - <<'PYTHON'
import re, zipfile, openpyxl
book = openpyxl.Workbook()
book.active["A1"] = "Lamp"
book.save("styled.xlsx")
with zipfile.ZipFile("styled.xlsx") as styled, zipfile.ZipFile("plain.xlsx", "w") as plain:
    for name in styled.namelist():
        if name != "xl/styles.xml":
            plain.writestr(name, re.sub(rb"<[^<>]*styles\.xml[^<>]*>", b"", styled.read(name)))
assert openpyxl.load_workbook("plain.xlsx").active["A1"].value == "Lamp"
PYTHON
cat > read.mjs <<'JS'
import assert from "node:assert";
import { readFileSync } from "node:fs";
import { materializeXlsxWorkbookIndex as open } from "@silurus/ooxml/node";
await open(readFileSync("styled.xlsx"));
await assert.rejects(open(readFileSync("plain.xlsx")), /entry not found: xl\/styles.xml/);
console.log("silurus refused the workbook without styles, which openpyxl read");
JS
node read.mjs
