// With `--import`, this module kills the process just before its Nth fsync, where N is KILL_AT_SYNC. Every durable step
// ends with an fsync, so counting them visits every state that a crash can leave behind.
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";

let remaining = Number(process.env["KILL_AT_SYNC"]);
const handle = await fs.promises.open(import.meta.filename);
const fileHandle = Object.getPrototypeOf(handle);
await handle.close();
for (const [owner, name] of [
  [fs, "fsyncSync"],
  [fileHandle, "sync"],
]) {
  const original = owner[name];
  owner[name] = function (...parameters) {
    if (--remaining === 0) process.kill(process.pid, "SIGKILL");
    return original.apply(this, parameters);
  };
}
syncBuiltinESMExports();
