#!/usr/bin/env bash
# Guess: getChapter returns a book's text unchanged.
# Seen:  epub 1.3.0 and epub2 3.0.2 insert "skip-" before a word that begins with "on" and is followed by "=", even in prose and
#        code samples, because they mistake it for an event attribute. getChapterRaw returns the text unchanged.
# So:    books on programming or arithmetic show wrong examples. Sanitise a chapter as a parsed tree, not as a string.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund --omit=optional epub@1.3.0 epub2@3.0.2
python3 -m venv python && python/bin/pip install --quiet ebooklib==0.20

python/bin/python - <<'PY'
from ebooklib import epub
book = epub.EpubBook()
book.set_title("Sums")
chapter = epub.EpubHtml(uid="first", title="First", file_name="first.xhtml", content="<p>one plus one = two, so online = true</p>")
for item in [chapter, epub.EpubNcx(), epub.EpubNav()]:
    book.add_item(item)
book.spine = book.toc = [chapter]
epub.write_epub("sums.epub", book)
PY
cat > read.cjs <<'JS'
const { once } = require("node:events");
const { promisify } = require("node:util");
(async () => {
  for (const [name, EPub] of Object.entries({ epub: require("epub"), epub2: require("epub2").EPub })) {
    const book = new EPub("sums.epub");
    book.parse();
    await once(book, "end");
    for (const method of ["getChapterRaw", "getChapter"]) {
      const html = await promisify(book[method]).call(book, "first");
      console.log(`${name} ${method}: ${html.match(/<p>(.*)<\/p>/)[1]}`);
    }
  }
})();
JS
node read.cjs | tee seen
diff seen - <<'SEEN'
epub getChapterRaw: one plus one = two, so online = true
epub getChapter: one plus skip-one = two, so skip-online = true
epub2 getChapterRaw: one plus one = two, so online = true
epub2 getChapter: one plus skip-one = two, so skip-online = true
SEEN
