/**
 * The child process that holds the index files. It is separate from the gateway because `node:sqlite` blocks its
 * thread. It exits when the gateway disconnects.
 */
import { existsSync, mkdirSync, statSync } from "node:fs";
import { flushCompileCache } from "node:module";
import { getPriority, setPriority } from "node:os";
import path from "node:path";
import { errorMessageOf } from "@holdfast/base";
import type { ChangeResult, IndexAnswer, IndexCall } from "./index-process.ts";
import { OwnerFile } from "./owner-file.ts";

/**
 * Only a few files are kept open, and only briefly, because each open file has a cache of up to 2 MB and keeps using
 * disk space after it is deleted.
 */
const openFilesMax = 24;
const openMs = 5000;
const openFiles = new Map<string, { readonly index: OwnerFile; readonly timer: NodeJS.Timeout }>();

// Node saves its compile cache only on a clean exit, but this process is always killed, so the cache is saved now.
flushCompileCache();
process.umask(0o077);
// Lower the priority so that masters and transfers on the same machine run first. 19 is the lowest priority.
setPriority(Math.min(19, getPriority() + 5));
process.on("message", ({ id, ...call }: IndexCall & { readonly id: number }) => {
  // Errors are ignored, because sending fails only if the gateway has disconnected.
  process.send?.({ id, ...answer(call) }, () => undefined);
});

function answer({ file, isNew, name, request, isChange }: IndexCall): IndexAnswer {
  try {
    if (isNew) mkdirSync(path.dirname(file), { recursive: true });
    else if (!existsSync(file)) throw new Error("the file has vanished");
    if (!isChange) return { result: openForQueries(file)[name](request as never) };
    // Close any cached connection to the file, because the gateway may delete and recreate the file after a change.
    close(file);
    using index = new OwnerFile(file, { isNew });
    index[name](request as never);
    return { result: { ...index.backlog(), sizeBytes: statSync(file).size } satisfies ChangeResult };
  } catch (error) {
    close(file);
    return { failure: errorMessageOf(error) };
  }
}

/**
 * Returns a cached connection to an index file. Connections are cached because opening a file takes longer than most
 * queries, and one search sends several queries to each file.
 */
function openForQueries(file: string): OwnerFile {
  const known = openFiles.get(file);
  if (known !== undefined) return known.index;
  const [oldest] = openFiles.keys();
  if (oldest !== undefined && openFiles.size === openFilesMax) close(oldest);
  const index = new OwnerFile(file, { isNew: false });
  openFiles.set(file, { index, timer: setTimeout(close, openMs, file).unref() });
  return index;
}

function close(file: string): void {
  const known = openFiles.get(file);
  openFiles.delete(file);
  clearTimeout(known?.timer);
  known?.index[Symbol.dispose]();
}
