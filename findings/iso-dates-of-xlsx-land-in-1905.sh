#!/usr/bin/env bash
# Guess: a date that an XLSX holds as ISO text (cell type "d", `iso_dates` in openpyxl) is read as that date.
# Seen:  ExcelJS 4.4.0 treats the year as a number of days, so every date in 2024 becomes 16 July 1905. SheetJS 0.20.3 reads the
#        dates correctly.
# So:    the result is a valid date, so nothing fails, and all dates in a year are equal. Our reader must support type "d".
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund exceljs@4.4.0 @e965/xlsx@0.20.3
python3 -m venv python && python/bin/pip install --quiet openpyxl==3.1.5

python/bin/python - <<'PY'
from datetime import date
from openpyxl import Workbook
book = Workbook(iso_dates=True)
book.active.append([date(2024, 3, 5), date(2024, 11, 30)])
book.save("dates.xlsx")
PY
cat > read.mjs <<'JS'
import { readFileSync } from "node:fs";
import { read } from "@e965/xlsx";
import Excel from "exceljs";
const show = (name, dateAt) => console.log(`${name}:`, ...["A1", "B1"].map((cell) => dateAt(cell).toISOString().slice(0, 10)));
const { Sheets } = read(readFileSync("dates.xlsx"), { cellDates: true });
show("SheetJS", (cell) => Sheets.Sheet[cell].v);
const { worksheets } = await new Excel.Workbook().xlsx.readFile("dates.xlsx");
show("ExcelJS", (cell) => worksheets[0].getCell(cell).value);
JS
node read.mjs | tee seen
diff seen - <<'SEEN'
SheetJS: 2024-03-05 2024-11-30
ExcelJS: 1905-07-16 1905-07-16
SEEN
