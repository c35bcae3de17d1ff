#!/usr/bin/env bash
# Guess: an open snapshot or iterator only keeps old data on disk. It cannot change what an ordinary `get` returns.
# Seen:  level 10.0.0 (classic-level 3.0.0) contains LevelDB 1.20. If rows are deleted while a snapshot or an iterator
#        is open, a few of them come back with an old value, and stay after the database is reopened. Without an open
#        reader, none does. LevelDB has since fixed this (https://github.com/google/leveldb/issues/320).
# So:    a backup or a long scan beside writes can damage the database. Two deleted rows came back while Holdfast stored a
#        million files. Holdfast no longer holds LevelDB's snapshots (ADR 140).
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund --prefix . level@10.0.0 classic-level@3.0.0

cat > write.mjs <<'JS'
import assert from "node:assert";
import { randomBytes } from "node:crypto";
import { Level } from "level";

for (const reader of ["snapshot", "iterator", "nothing"]) {
  const db = new Level(reader, { valueEncoding: "buffer", writeBufferSize: 1 << 20 });
  await db.open();
  const opened = db[reader]?.();
  const keys = Array.from({ length: 300 }, (_, number) => String((number * 101) % 300));
  for (const key of keys) {
    for (let version = 0; version < 10; version++) await db.put(key, randomBytes(20_000));
    await db.del(key);
  }
  await opened?.close();
  for (const key of keys) await db.put(`${key} neighbour`, randomBytes(400_000));
  await db.close();
  await db.open();
  const found = keys.filter((key) => db.getSync(key) !== undefined);
  console.log(`${reader} open: ${found.length} of 300 deleted rows exist`);
  assert.equal(found.length > 0, reader !== "nothing");
}
JS
node write.mjs
