#!/usr/bin/env bash
# Guess: PDFium, Chromium's PDF renderer, renders a filled form as it would be printed.
# Seen:  @hyzyla/pdfium 2.1.13 omits the field values unless `renderFormFields` is set, and pypdfium2 5.15.2 omits them until
#        `init_forms()` is called. Poppler renders them by default.
# So:    previews of completed forms look blank. Set that option.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund @hyzyla/pdfium@2.1.13 pdf-lib@1.17.1
python3 -m venv python && python/bin/pip install --quiet pypdfium2==5.15.2 pillow==11.3.0
command -v pdftoppm >/dev/null || apt-get install -y -qq poppler-utils >/dev/null

cat > form.mjs <<'JS'
import { writeFileSync } from "node:fs";
import { PDFiumLibrary } from "@hyzyla/pdfium";
import { PDFDocument } from "pdf-lib";
const form = await PDFDocument.create();
const name = form.getForm().createTextField("name");
name.setText("Ada Lovelace");
name.addToPage(form.addPage([300, 100]), { x: 10, y: 30, width: 280, height: 40, borderWidth: 0 });
const bytes = await form.save();
writeFileSync("form.pdf", bytes);

const library = await PDFiumLibrary.init();
for (const options of [{}, { renderFormFields: true }]) {
  const document = await library.loadDocument(bytes);
  const { data } = await document.getPage(0).render({ render: "bitmap", ...options });
  console.log("@hyzyla/pdfium", JSON.stringify(options), data.some((value) => value < 128) ? "filled in" : "blank");
}
JS
cat > form.py <<'PYTHON'
import subprocess
import pypdfium2
from PIL import Image
def tell(name, picture):
    darkest, _ = picture.convert("L").getextrema()
    print(name, "filled in" if darkest < 128 else "blank")
form = pypdfium2.PdfDocument("form.pdf")
tell("pypdfium2", form[0].render().to_pil())
subprocess.run(["pdftoppm", "-singlefile", "form.pdf", "form"], check=True)
tell("Poppler", Image.open("form.ppm"))
PYTHON
{
  node form.mjs
  python/bin/python form.py
} | tee seen
diff seen - <<'SEEN'
@hyzyla/pdfium {} blank
@hyzyla/pdfium {"renderFormFields":true} filled in
pypdfium2 blank
Poppler filled in
SEEN
