#!/usr/bin/env bash
# Guess: ExcelJS's whole-file reader and streaming reader return the same text for a cell.
# Seen:  openpyxl 3.1.5 writes a cell with one bold word inline in the sheet, not in the shared strings. For "Do not pay", the
#        streaming reader of ExcelJS 4.4.0 returns only the last run, " pay". The whole-file reader returns the full text.
# So:    the reader for large files silently loses words. Our reader must join all runs of a cell.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund exceljs@4.4.0
python3 -m venv python && python/bin/pip install --quiet openpyxl==3.1.5

python/bin/python - <<'PY'
from openpyxl import Workbook
from openpyxl.cell.rich_text import CellRichText, TextBlock
from openpyxl.cell.text import InlineFont
book = Workbook()
book.active["A1"] = CellRichText("Do ", TextBlock(InlineFont(b=True), "not"), " pay")
book.save("bills.xlsx")
PY
cat > read.mjs <<'JS'
import Excel from "exceljs";
const book = await new Excel.Workbook().xlsx.readFile("bills.xlsx");
console.log(`whole: "${book.worksheets[0].getCell("A1").text}"`);
for await (const sheet of new Excel.stream.xlsx.WorkbookReader("bills.xlsx")) {
  for await (const row of sheet) console.log(`stream: "${row.getCell(1).text}"`);
}
JS
node read.mjs | tee seen
diff seen - <<'SEEN'
whole: "Do not pay"
stream: " pay"
SEEN
