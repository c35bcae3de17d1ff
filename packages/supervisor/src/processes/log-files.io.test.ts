import { mkdtemp, open, readFile, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it } from "vitest";
import { logSizeMaxBytes, shortenLogs } from "./log-files.ts";

it("truncates a long log while its process is writing, and keeps one copy of the old lines", async () => {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-logs-"));
  const logPath = path.join(folder, "node-1.log");
  const log = await open(logPath, "a");
  try {
    await log.write(Buffer.alloc(logSizeMaxBytes, "."));
    await shortenLogs(folder);
    expect((await stat(logPath)).size).toBe(logSizeMaxBytes);
    await log.write("the last line\n");
    await shortenLogs(folder);
    await log.write("the next line\n");
    expect(await readFile(logPath, "utf8")).toBe("the next line\n");
    expect((await readFile(`${logPath}.1`, "utf8")).endsWith("the last line\n")).toBe(true);
  } finally {
    await log.close();
    await rm(folder, { recursive: true });
  }
});
