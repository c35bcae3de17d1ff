import { copyFile, readdir, rm, stat, truncate } from "node:fs/promises";
import path from "node:path";
import { ignoreSystemError, minuteMs } from "@holdfast/base";
import { requireSpareRoom } from "../full-disk.ts";

/** The size at which a log file is rotated. One rotated file is kept. */
export const logSizeMaxBytes = 16 * 1024 * 1024;

const checkIntervalMs = minuteMs;

/** Periodically limits the log size of running processes. Returns a function that stops the checks. */
export function keepLogsShort(runPath: string): () => void {
  const timer = setInterval(() => void shortenLogs(runPath), checkIntervalMs);
  timer.unref();
  return () => clearInterval(timer);
}

/**
 * Copies each long log file to NAME.log.1 and then truncates the original. Log files cannot be renamed, because the
 * running processes hold them open. If there is no space for the copy, the old lines are lost. This function never
 * rejects.
 */
export async function shortenLogs(runPath: string): Promise<void> {
  const names = (await readdir(runPath).catch(ignoreSystemError)) ?? [];
  for (const name of names.filter((each) => each.endsWith(".log"))) {
    const logPath = path.join(runPath, name);
    const size = (await stat(logPath).catch(ignoreSystemError))?.size ?? 0;
    if (size <= logSizeMaxBytes) continue;
    await requireSpareRoom(runPath, size)
      .then(() => copyFile(logPath, `${logPath}.1`))
      .catch(() => rm(`${logPath}.1`, { force: true }).catch(ignoreSystemError));
    await truncate(logPath).catch(ignoreSystemError);
  }
}
