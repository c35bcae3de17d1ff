import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { ignoreSystemError } from "@holdfast/base";

/**
 * Whether the process is running and its command line contains `word`. Another program may have reused the pid, so the
 * result is false if the command line cannot be read.
 */
export async function isOurProcess(pid: number, word: string, procPath = "/proc"): Promise<boolean> {
  if (!Number.isSafeInteger(pid) || pid <= 1 || pid === process.pid) return false;
  try {
    process.kill(pid, 0);
  } catch {
    // There is no such process, or it belongs to another user.
    return false;
  }
  // After a container restarts, a stored pid often belongs to one of this process's own threads.
  if (existsSync(`${procPath}/self/task/${pid}`)) return false;
  const commandLine = existsSync(`${procPath}/self`)
    ? await readFile(`${procPath}/${pid}/cmdline`, "utf8").catch(ignoreSystemError)
    : await commandLineFromPs(pid);
  return commandLine?.includes(word) ?? false;
}

/**
 * Reads a command line with `ps`, on systems such as macOS that have no /proc. Returns undefined if the process has
 * exited or `ps` cannot be run.
 */
function commandLineFromPs(pid: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    execFile("ps", ["-ww", "-o", "args=", "-p", String(pid)], (error, output) =>
      resolve(error === null ? output : undefined),
    );
  });
}
