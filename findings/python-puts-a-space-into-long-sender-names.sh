#!/usr/bin/env bash
# Guess: Python's email package reads a sender's name exactly as nodemailer was given it, also with umlauts and punctuation.
# Seen:  nodemailer 10.6.7 splits a long name with an umlaut into two encoded words. RFC 2047 says to ignore the white space
#        between them. Python 3.11 does so in the subject and in the older decode_header, but its current parser keeps a space
#        in the sender's name, in the middle of a word.
# So:    an organisation's name with a stray space in a Python mail tool is not a fault of Holdfast's e-mails.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund nodemailer@10.6.7
python3 -c 'import sys; assert sys.version_info[:2] == (3, 11), "This script needs Python 3.11, as in Debian 12."'

cat > write.mjs <<'JS'
import { createTransport } from "nodemailer";
const name = "Müller und Söhne Landschaftsarchitektur";
const mail = { from: { name, address: "files@example.org" }, to: "kim@example.org", subject: name, text: "Hello" };
process.stdout.write((await createTransport({ streamTransport: true, buffer: true }).sendMail(mail)).message);
JS
node write.mjs > mail.eml
python3 - <<'PY' | tee seen
import email, email.header, email.policy
raw = open("mail.eml", "rb").read()
mail = email.message_from_bytes(raw, policy=email.policy.default)
print("subject:", mail["Subject"])
print("sender:", mail["From"].addresses[0].display_name)
print("decode_header:", email.header.decode_header(email.message_from_bytes(raw)["From"])[0][0].decode())
PY
diff seen - <<'SEEN'
subject: Müller und Söhne Landschaftsarchitektur
sender: Müller und Söhne Landschaftsar chitektur
decode_header: Müller und Söhne Landschaftsarchitektur
SEEN
