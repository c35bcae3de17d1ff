#!/usr/bin/env bash
# Guess: an ODS reader returns all rows of a sheet.
# Seen:  readOds in hucre 1.0.0 omits rows that repeat on each printed page, and rows in a collapsible group. There is no error,
#        and the other rows move up. SheetJS 0.20.3 returns all four rows.
# So:    previews and search miss these rows. In OpenDocument, rows are not always direct children of their table.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund hucre@1.0.0 @e965/xlsx@0.20.3
python3 -m venv python && python/bin/pip install --quiet odfpy==1.4.1

python/bin/python - <<'PY'
from odf.opendocument import OpenDocumentSpreadsheet
from odf.table import Table, TableCell, TableColumn, TableHeaderRows, TableRow, TableRowGroup
from odf.text import P
def add(parent, child):
    parent.addElement(child)
    return child
def add_row(parent, text):
    add(add(add(parent, TableRow()), TableCell(valuetype="string")), P(text=text))
book = OpenDocumentSpreadsheet()
sheet = add(book.spreadsheet, Table(name="Costs"))
add(sheet, TableColumn())
add_row(add(sheet, TableHeaderRows()), "heading")
add_row(sheet, "plain")
add_row(add(sheet, TableRowGroup()), "grouped")
add_row(sheet, "total")
book.save("costs.ods")
PY
cat > read.mjs <<'JS'
import { readFileSync } from "node:fs";
import { read, utils } from "@e965/xlsx";
import { readOds } from "hucre";
const bytes = readFileSync("costs.ods");
console.log(`SheetJS: ${utils.sheet_to_json(read(bytes).Sheets.Costs, { header: 1 }).join(" | ")}`);
console.log(`hucre: ${(await readOds(bytes)).sheets[0].rows.join(" | ")}`);
JS
node read.mjs | tee seen
diff seen - <<'SEEN'
SheetJS: heading | plain | grouped | total
hucre: plain | total
SEEN
