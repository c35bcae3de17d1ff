#!/usr/bin/env bash
# Guess: if Ada deletes a task, Ben completes it concurrently, and Ada undoes the deletion, the task returns as completed.
# Seen:  Loro 1.20.0 restores the task as it was when Ada deleted it, not completed. Yjs 13.6.33 restores it without the field
#        that Ben changed. In both libraries all replicas converge on that state, so Ben loses his change too.
# So:    in a shared document, delete by setting a field ("deleted") and filter by it, rather than deleting the entry.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund loro-crdt@1.20.0 yjs@13.6.33

cat > loro.mjs <<'JS'
import { LoroDoc, LoroMap, UndoManager } from "loro-crdt";
const ada = new LoroDoc();
const ben = new LoroDoc();
function sync() {
  const [fromAda, fromBen] = [ada, ben].map((document) => document.export({ mode: "update" }));
  ben.import(fromAda);
  ada.import(fromBen);
}
const task = ada.getList("tasks").insertContainer(0, new LoroMap());
task.set("title", "buy film");
task.set("done", false);
ada.commit();
sync();
const undo = new UndoManager(ada, {});
ada.getList("tasks").delete(0, 1);
ada.commit();
ben.getList("tasks").get(0).set("done", true);
ben.commit();
sync();
undo.undo();
sync();
const [{ title, done }] = ben.getList("tasks").toJSON();
console.log(`Loro: ${title}, done: ${done}`);
JS
cat > yjs.mjs <<'JS'
import * as Y from "yjs";
const ada = new Y.Doc();
const ben = new Y.Doc();
function sync() {
  const [fromAda, fromBen] = [ada, ben].map((document) => Y.encodeStateAsUpdate(document));
  Y.applyUpdate(ben, fromAda, "remote");
  Y.applyUpdate(ada, fromBen, "remote");
}
ada.getArray("tasks").push([new Y.Map(Object.entries({ title: "buy film", done: false }))]);
sync();
const undo = new Y.UndoManager(ada.getArray("tasks"));
ada.getArray("tasks").delete(0);
ben.getArray("tasks").get(0).set("done", true);
sync();
undo.undo();
sync();
const [{ title, done }] = ben.getArray("tasks").toJSON();
console.log(`Yjs: ${title}, done: ${done}`);
JS
{
  node loro.mjs
  node yjs.mjs
} | tee seen
diff seen - <<'SEEN'
Loro: buy film, done: false
Yjs: buy film, done: undefined
SEEN
