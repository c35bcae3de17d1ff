import { watch, type FSWatcher } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { ignoreSystemError, parseObject } from "@holdfast/base";
import { restHeartbeatMs } from "../rest.ts";
import { Semaphore } from "../semaphore.ts";
import { backgroundInterval } from "./process-rest.ts";

/** Content of `addresses.json`, which a supervisor keeps up to date for the processes of its machine. */
export interface ClusterAddresses {
  /** Each address has the form host:port. `isOwn` is set for the masters that run on this machine. */
  readonly masters: readonly { readonly id: number; readonly address: string; readonly isOwn?: true }[];
  /** URLs of the gateways that other machines can reach. */
  readonly gateways: readonly string[];
  /** The name of this machine in the cluster. Version 0.1.0 does not write it. */
  readonly machine?: string;
}

/** The polling interval if the folder cannot be watched. */
const checkIntervalMs = 500;
/**
 * The polling interval while a watcher is active. Polling continues because some file systems never report changes to
 * their watchers.
 */
const watchedCheckIntervalMs = 10_000;

/**
 * Reads the addresses file. Returns undefined if the file is unreadable or damaged, or lists no master. In that case
 * callers keep using the addresses that they already have.
 */
export async function readAddresses(file: string): Promise<ClusterAddresses | undefined> {
  const text = await readFile(file, "utf8").catch(ignoreSystemError);
  const { masters, gateways, machine } = parseObject(text ?? "") ?? {};
  if (!Array.isArray(masters) || masters.length === 0 || !Array.isArray(gateways)) return undefined;
  return { masters, gateways, ...(typeof machine === "string" && { machine }) };
}

/**
 * Calls `onChanged` with the file's content, once at the beginning and again after each change. If `file` is an empty
 * string, nothing is watched. Returns a function that stops watching.
 */
export function followAddresses(file: string, onChanged: (addresses: ClusterAddresses) => void): () => void {
  if (file === "") return () => undefined;
  let known = "";
  const reportChange = async (): Promise<void> => {
    const addresses = await readAddresses(file);
    if (addresses === undefined || JSON.stringify(addresses) === known) return;
    known = JSON.stringify(addresses);
    onChanged(addresses);
  };
  // Reads never overlap, so that older content is never reported after newer content.
  const lock = new Semaphore(1);
  const check = (): void => void lock.run(reportChange);
  check();
  const watcher = watchFile(file, check);
  const timer =
    watcher === undefined
      ? backgroundInterval(checkIntervalMs, check, restHeartbeatMs)
      : backgroundInterval(watchedCheckIntervalMs, check);
  return () => {
    watcher?.close();
    timer.cancel();
  };
}

/**
 * Watches the file's folder rather than the file, because the file is replaced by renaming. Returns undefined if the
 * operating system cannot watch the folder.
 */
function watchFile(file: string, onChanged: () => void): FSWatcher | undefined {
  try {
    const watcher = watch(path.dirname(file), { persistent: false }, (_kind, name) => {
      if (name === null || name === path.basename(file)) onChanged();
    });
    // If the watcher fails later, the timer still notices changes.
    return watcher.on("error", () => undefined);
  } catch (error) {
    return ignoreSystemError(error);
  }
}
