#!/usr/bin/env bash
# Guess: the two readers of ExcelJS, for whole files and for streams, give the same text for a cell.
# Seen:  openpyxl 3.1.5 writes a cell with one bold word into the sheet itself, not among the shared strings. Of "Do not pay"
#        the stream reader of ExcelJS 4.4.0 gives only the last piece, " pay". Its other reader gives all.
# So:    the reader that one takes for large files loses words without an error. A reader of ours must join all runs of a cell.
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
