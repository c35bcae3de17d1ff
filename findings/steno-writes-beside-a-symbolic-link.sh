#!/usr/bin/env bash
# Guess: libraries that write files atomically follow a symbolic link, as a plain write does.
# Seen:  steno 4.0.2 (which lowdb uses) replaces the link with a new file and leaves the link's target unchanged.
#        write-file-atomic 7.0.1 and atomically 2.1.1 follow the link.
# So:    a settings file that is a link into a synced folder silently stops being synced at the first save.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund steno@4.0.2 write-file-atomic@7.0.1 atomically@2.1.1

cat > write.mjs <<'JS'
import { lstatSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { writeFile } from "atomically";
import { Writer } from "steno";
import writeFileAtomic from "write-file-atomic";
const writers = {
  steno: (file, text) => new Writer(file).write(text),
  "write-file-atomic": writeFileAtomic,
  atomically: writeFile,
};
for (const [name, write] of Object.entries(writers)) {
  rmSync("settings.json", { force: true });
  writeFileSync("synced.json", "old");
  symlinkSync("synced.json", "settings.json");
  await write("settings.json", "new");
  const kind = lstatSync("settings.json").isSymbolicLink() ? "still a link" : "a file now";
  console.log(`${name}: ${kind}, the synced file is ${readFileSync("synced.json", "utf8")}`);
}
JS
node write.mjs | tee seen
diff seen - <<'SEEN'
steno: a file now, the synced file is old
write-file-atomic: still a link, the synced file is new
atomically: still a link, the synced file is new
SEEN
