import { spawnSync } from "node:child_process";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";

const canTrace = spawnSync("strace", ["true"]).status === 0;
if (!canTrace) console.log("skipped: the system calls of a durable write (needs strace)");

const script = `
  const { openLevelStore } = await import(${JSON.stringify(join(import.meta.dirname, "level-store.ts"))});
  const store = await openLevelStore(process.argv[1]);
  await store.write([{ key: Uint8Array.of(1), value: Uint8Array.of(2) }]);
  await store.write([], { isDurable: true });
  process.exit();`;

// Only the system calls reveal a missing sync, because the page cache outlives the process.
test.skipIf(!canTrace)("a durable write without changes syncs the earlier ones (needs strace)", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "holdfast-level-"));
  const command = [process.execPath, "--input-type=module", "-e", script, join(folder.path, "store")];
  const { stderr } = spawnSync("strace", ["-fy", "-e", "fsync,fdatasync", ...command], { encoding: "utf8" });
  const syncedNames = [...stderr.matchAll(/sync\(\d+<[^>]*\/([^>]+)>/g)].map(([, name]) => name);
  expect(syncedNames.slice(-2)).toEqual([expect.stringMatching(/\.log$/), "store"]);
});
