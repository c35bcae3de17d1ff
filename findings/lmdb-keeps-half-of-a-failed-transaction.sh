#!/usr/bin/env bash
# Guess: a transaction is rolled back when its callback throws.
# Seen:  lmdb 3.5.9 (npm) rejects the promise from `transaction`, but still stores the writes made before the error.
#        `transactionSync` and `childTransaction` roll back.
# So:    a transfer between accounts, or a move between folders, can be half applied. Use `childTransaction` wherever the callback
#        can throw.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund lmdb@3.5.9

cat > move.mjs <<'JS'
import { open } from "lmdb";
const database = open({ path: "accounts" });
for (const kind of ["transaction", "childTransaction", "transactionSync"]) {
  await database.put("ada", 100);
  try {
    await database[kind](() => {
      database.put("ada", 0);
      throw new Error("the other account is closed");
    });
  } catch (error) {
    console.log(`${kind}: ${error.message}, Ada has ${database.get("ada")}`);
  }
}
await database.close();
JS
node move.mjs | tee seen
diff seen - <<'SEEN'
transaction: the other account is closed, Ada has 0
childTransaction: the other account is closed, Ada has 100
transactionSync: the other account is closed, Ada has 100
SEEN
