import { existsSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { hasCommand, runCommand } from "./run-command.ts";

const folderPrefix = "holdfast-chaos-";

/**
 * Returns the prefix for the name of a cluster's data folder. The prefix contains the test's process id, so that later
 * runs can recognise leftover folders.
 */
export function clusterFolderPrefix(): string {
  return path.join(tmpdir(), `${folderPrefix}${process.pid}-`);
}

/** Removes mounts and networks of test processes that were killed. Data and logs are kept for analysis. */
export async function clearLeftovers(): Promise<void> {
  if (process.getuid?.() !== 0) return;
  const mounts = await readFile("/proc/mounts", "utf8").catch(() => "");
  for (const line of mounts.split("\n")) {
    const folder = line.split(" ")[1] ?? "";
    const owner = new RegExp(`/${folderPrefix}(\\d+)-`).exec(folder)?.[1];
    if (owner !== undefined && !isAlive(owner)) await runCommand(["umount", "-l", folder]);
  }
  const namespaces = await readdir("/run/netns").catch(() => []);
  for (const namespace of namespaces) {
    const owner = /^hf(\d+)x\d+/.exec(namespace)?.[1];
    if (owner !== undefined && !isAlive(owner)) await hasCommand(["ip", "netns", "del", namespace]);
  }
}

function isAlive(pid: string): boolean {
  return existsSync(`/proc/${pid}`);
}
