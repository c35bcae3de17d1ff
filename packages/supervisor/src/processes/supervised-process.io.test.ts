import { rmdirSync, rmSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rm, rmdir, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { SupervisedProcess } from "./supervised-process.ts";

let folder = "";
beforeEach(async () => {
  folder = await mkdtemp(path.join(tmpdir(), "holdfast-supervised-"));
});
afterEach(async () => rm(folder, { recursive: true, force: true }));

/** A process that prints an error and ends with `code`. */
async function failing(code: number): Promise<{ readonly process: SupervisedProcess; readonly reports: string[] }> {
  const script = path.join(folder, "main.ts");
  await writeFile(
    script,
    `process.stderr.write("holdfast-x failed: The accounts file /u.json is not valid.\\n"); process.exit(${code});`,
  );
  const reports: string[] = [];
  const plan = { name: "x-1", script, parameters: [], settings: {} };
  const options = {
    runPath: folder,
    nodePath: process.execPath,
    isRestarted: true,
    onCrash: () => undefined,
    ending: new AbortController().signal,
  };
  return {
    process: new SupervisedProcess(plan, { ...options, report: (line) => void reports.push(line) }),
    reports,
  };
}

test("a process with wrong settings is not restarted, and its error is reported", async () => {
  const { process: supervised, reports } = await failing(2);
  supervised.start();
  await vi.waitFor(() => expect(supervised.refusal).toBeDefined(), { timeout: 20_000 });
  expect(supervised.refusal).toBe("The accounts file /u.json is not valid.");
  expect(supervised.state).toBe("stopped");
  expect(reports).toEqual(["x-1 cannot start: The accounts file /u.json is not valid."]);
  await supervised.stop(100);
});

test("a process that failed for another reason is restarted, and its error is reported", async () => {
  const { process: supervised, reports } = await failing(1);
  supervised.start();
  const report = "x-1 exited (The accounts file /u.json is not valid.); restarting it in 1 s";
  await vi.waitFor(() => expect(reports).toEqual([report]), { timeout: 20_000 });
  expect(supervised.state).toBe("restarting");
  expect(supervised.refusal).toBeUndefined();
  await supervised.stop(100);
});

test("a process runs without its pid file if that cannot be written, and gets it later", async () => {
  const script = path.join(folder, "main.ts");
  await writeFile(script, "setInterval(() => undefined, 1000);");
  // A folder with the pid file's name makes the write fail, as a full disk would.
  await mkdir(path.join(folder, "x-1.pid"));
  const reports: string[] = [];
  const plan = { name: "x-1", script, parameters: [], settings: {} };
  const options = {
    runPath: folder,
    nodePath: process.execPath,
    isRestarted: true,
    onCrash: () => undefined,
    ending: new AbortController().signal,
  };
  const supervised = new SupervisedProcess(plan, { ...options, report: (line) => void reports.push(line) });
  supervised.start();
  expect(supervised.state).toBe("running");
  expect(reports).toEqual([expect.stringMatching(/^x-1 is running, but its pid file cannot be written: /)]);
  await rmdir(path.join(folder, "x-1.pid"));
  const pid = (): Promise<string> => readFile(path.join(folder, "x-1.pid"), "utf8");
  await vi.waitFor(async () => expect(await pid()).toBe(`${supervised.pid}\n`), { timeout: 20_000 });
  await supervised.stop(5000);
  await expect(pid()).rejects.toThrow("ENOENT");
});

test("a process that cannot be started is tried again", async () => {
  const { process: supervised, reports } = await failing(1);
  await mkdir(path.join(folder, "x-1.log"));
  supervised.start();
  expect(reports).toEqual([
    expect.stringMatching(/^x-1 exited \(it could not be started: .*\); restarting it in 1 s$/),
  ]);
  expect(supervised.state).toBe("restarting");
  // A synchronous call always ends before the timer of the next attempt can fire.
  rmdirSync(path.join(folder, "x-1.log"));
  await vi.waitFor(() => expect(reports).toHaveLength(2), { timeout: 20_000 });
  expect(reports[1]).toContain("is not valid");
  await supervised.stop(100);
});

test("a process whose log was deleted is still restarted", async () => {
  const { process: supervised, reports } = await failing(1);
  supervised.start();
  rmSync(path.join(folder, "x-1.log"));
  const report = "x-1 exited (exit code 1); restarting it in 1 s";
  await vi.waitFor(() => expect(reports).toEqual([report]), { timeout: 20_000 });
  await supervised.stop(100);
});
