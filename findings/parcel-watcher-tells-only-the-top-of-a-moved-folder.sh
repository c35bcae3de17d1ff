#!/usr/bin/env bash
# Guess: saving a file by renaming a new file over it is reported as "update". Moving a folder into the watched folder reports its
#        contents too, as chokidar does.
# Seen:  @parcel/watcher 2.6.0 on Linux reports "create" for the saved file, which already existed. For the folder it reports one
#        "create", and nothing for the three files in it. Later changes in that folder are reported.
# So:    a sync client that uses it must list each created folder itself, and must not assume that "create" means a new file.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund @parcel/watcher@2.6.0

cat > watch.mjs <<'JS'
import { mkdirSync, realpathSync, renameSync, writeFileSync } from "node:fs";
import path from "node:path";
import watcher from "@parcel/watcher";

const watched = path.join(realpathSync("."), "watched");
mkdirSync(watched);
mkdirSync("album");
writeFileSync("watched/notes.txt", "first");
for (const name of ["1.jpg", "2.jpg", "3.jpg"]) writeFileSync(`album/${name}`, name);

let told = () => {};
const subscription = await watcher.subscribe(watched, (error, events) => told(events));
async function eventsOf(title, change) {
  const events = [];
  // A last file marks the end: events come in the order of the changes.
  const end = path.join(watched, `${title} is over`);
  const over = new Promise((resolve) => {
    told = (batch) => {
      events.push(...batch);
      if (batch.some((event) => event.path === end)) resolve();
    };
  });
  change();
  writeFileSync(end, "");
  await over;
  const lines = events.filter((event) => event.path !== end).map((event) => `${event.type} ${path.basename(event.path)}`);
  console.log(`${title}: ${lines.sort().join(", ")}`);
}
await eventsOf("saved", () => {
  writeFileSync("notes.new", "second");
  renameSync("notes.new", "watched/notes.txt");
});
await eventsOf("moved in", () => renameSync("album", "watched/album"));
await eventsOf("changed inside", () => writeFileSync("watched/album/1.jpg", "new"));
await subscription.unsubscribe();
JS
node watch.mjs | tee seen
diff seen - <<'SEEN'
saved: create notes.txt
moved in: create album
changed inside: update 1.jpg
SEEN
