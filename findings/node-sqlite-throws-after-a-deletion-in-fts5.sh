#!/usr/bin/env bash
# Guess: with node:sqlite, rows of an FTS5 table with contentless_delete are deleted like any others.
# Seen:  in Node.js 26, a second deletion throws, and so does the next statement, although it has taken effect. FTS5 internally
#        leaves a rowid above 2^53 as the connection's last rowid, and run() cannot return it as a number. Calling
#        setReadBigInts(true) on the statement avoids the error.
# So:    tests that delete one row pass, and deleting a folder fails. Holdfast reads the results of run() as bigints.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund node@26.10.0

cat > delete.mjs <<'JS'
import { DatabaseSync } from "node:sqlite";
for (const asBigInts of [false, true]) {
  const database = new DatabaseSync(":memory:");
  database.exec(`
    CREATE TABLE files (id INTEGER PRIMARY KEY);
    CREATE VIRTUAL TABLE words USING fts5 (text, content = '', contentless_delete = 1);
    INSERT INTO files VALUES (1);
    INSERT INTO words (rowid, text) VALUES (1, 'one'), (2, 'two'), (3, 'three');
    BEGIN`);
  const results = ["DELETE FROM words WHERE rowid = 1", "DELETE FROM words WHERE rowid = 2", "DELETE FROM files WHERE id = 1"].map((sql) => {
    const statement = database.prepare(sql);
    statement.setReadBigInts(asBigInts);
    try {
      return `${statement.run().changes} deleted`;
    } catch ({ code }) {
      return code;
    }
  });
  const { kept } = database.prepare("SELECT count(*) kept FROM files").get();
  console.log(`${asBigInts ? "bigints" : "numbers"}: ${results.join(", ")}; files left: ${kept}`);
}
JS
node_modules/.bin/node --no-warnings delete.mjs | tee seen
diff seen - <<'SEEN'
numbers: 1 deleted, ERR_OUT_OF_RANGE, ERR_OUT_OF_RANGE; files left: 0
bigints: 1 deleted, 1 deleted, 1 deleted; files left: 0
SEEN
