#!/usr/bin/env bash
# Guess: Yjs's UndoManager undoes only the local user's changes.
# Seen:  version 13.6.33 treats updates without an origin, as in the README's sync example, as local changes. Undo then also
#        removes the other user's text. `applyUpdate(doc, update, "remote")` prevents this.
# So:    a collaborative editor must specify an origin for every remote update.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund yjs@13.6.33

cat > undo.mjs <<'JS'
import * as Y from "yjs";
for (const origin of [undefined, "remote"]) {
  const mine = new Y.Doc();
  const other = new Y.Doc();
  const undo = new Y.UndoManager(mine.getText("text"), { captureTimeout: 0 });
  mine.getText("text").insert(0, "mine ");
  Y.applyUpdate(other, Y.encodeStateAsUpdate(mine));
  other.getText("text").insert(5, "theirs");
  Y.applyUpdate(mine, Y.encodeStateAsUpdate(other), origin);
  undo.undo();
  console.log(`origin ${origin}: ${JSON.stringify(mine.getText("text").toString())}`);
}
JS
node undo.mjs | tee seen
diff seen - <<'SEEN'
origin undefined: "mine "
origin remote: "theirs"
SEEN
