#!/usr/bin/env bash
# Guess: e-mail parsers return an attachment's name as Python's email package wrote it, even a long ASCII name.
# Seen:  Python splits such a name over several lines (RFC 2231). letterparser 0.1.8 then returns no name, and eml-parse-js 1.1.15
#        prefixes it with "us-ascii" and leaves a comma as %2C. Both truncate a short, quoted name at a semicolon. postal-mime
#        4.2.1 returns both names intact.
# So:    attachments are listed and saved without a name or extension. Of the three parsers, use postal-mime.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund letterparser@0.1.8 eml-parse-js@1.1.15 postal-mime@4.2.1

python3 - <<'PY'
from email.message import EmailMessage
from email.policy import SMTP
mail = EmailMessage(SMTP)
mail["From"], mail["To"], mail["Subject"] = "a@example.org", "b@example.org", "Minutes"
mail.set_content("See the attachments.")
for name in ["Minutes of the yearly meeting of the owners of the house, second draft.txt", "Costs; final.txt"]:
    mail.add_attachment("Some text.", filename=name)
open("mail.eml", "wb").write(bytes(mail))
PY
cat > read.mjs <<'JS'
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import PostalMime from "postal-mime";
const require = createRequire(import.meta.url);
const mail = readFileSync("mail.eml", "utf8");
const show = (reader, { attachments }) => attachments.forEach(({ filename, name }) => console.log(`${reader}: ${filename ?? name}`));
show("postal-mime", await PostalMime.parse(mail));
show("letterparser", require("letterparser").extract(mail));
require("eml-parse-js").readEml(mail, (_, read) => show("eml-parse-js", read));
JS
node read.mjs | tee seen
diff seen - <<'SEEN'
postal-mime: Minutes of the yearly meeting of the owners of the house, second draft.txt
postal-mime: Costs; final.txt
letterparser: undefined
letterparser: Costs
eml-parse-js: us-asciiMinutes of the yearly meeting of the owners of the house%2C second draft.txt
eml-parse-js: Costs
SEEN
