import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePort } from "../../../../tests/harness/src/free-port.ts";
import { claimDataDirectory } from "../data-directory.ts";
import { openData } from "../open-data.ts";
import { clusterSettings } from "../settings.ts";
import { killLeftovers } from "./leftovers.ts";
import { isOurProcess } from "./process-identity.ts";

const report = (): void => undefined;

/** Claims a new data directory, and starts a process that listens on a port and poses as its gateway. */
async function startGateway() {
  const dataPath = await mkdtemp(path.join(tmpdir(), "holdfast-leftovers-"));
  onTestFinished(() => rm(dataPath, { recursive: true, force: true }));
  const claim = await claimDataDirectory(dataPath, { masters: 3, chunkSizeBytes: 4_194_304 });
  const port = String(await freePort());
  const listen = `net.createServer().listen(${port}, "127.0.0.1", () => console.log("listening"))`;
  const child = spawn(process.execPath, ["-e", listen, `${dataPath}/cache`]);
  onTestFinished(() => void child.kill());
  await once(child.stdout, "data");
  await writeFile(path.join(claim.runPath, "gateway-1.pid"), `${child.pid}\n`);
  return { dataPath, claim, port, pid: Number(child.pid) };
}

test("a leftover gateway is killed before its port is checked, but not while its supervisor runs", async () => {
  const { dataPath, claim, port, pid } = await startGateway();
  await expect(killLeftovers(dataPath, report)).rejects.toThrow("already running");
  expect(await isOurProcess(pid, dataPath)).toBe(true);
  await claim.release();
  const argv = ["--data", dataPath, "--host", "127.0.0.1", "--port", port, "--masters", "3"];
  const parsed = clusterSettings.parse({ argv, env: {} });
  if (parsed.kind !== "values") throw new Error("The settings are invalid.");
  const options = {
    callerDirectory: dataPath,
    report,
    onWaiting: () => undefined,
    signal: new AbortController().signal,
  };
  await (await openData({ values: parsed.values, given: { masters: parsed.values.masters } }, options)).release();
  expect(await isOurProcess(pid, dataPath)).toBe(false);
});

test("a leftover that exits just before it is killed does not fail the start", async () => {
  const { dataPath, claim } = await startGateway();
  await claim.release();
  const kill = process.kill.bind(process);
  const spy = vi.spyOn(process, "kill").mockImplementation((pid, signal) => {
    kill(pid, signal);
    if (signal === "SIGKILL") throw Object.assign(new Error("kill ESRCH"), { code: "ESRCH" });
    return true;
  });
  onTestFinished(() => spy.mockRestore());
  await killLeftovers(dataPath, report);
  expect(await readdir(claim.runPath)).not.toContain("gateway-1.pid");
});

const hasPs = spawnSync("ps").error === undefined;
if (!hasPs) console.log("skipped: finding leftover processes without /proc (needs procps)");

test.skipIf(!hasPs)("without /proc, only a process that `ps` identifies is ours", async () => {
  const { dataPath, claim, pid } = await startGateway();
  await claim.release();
  const noProc = path.join(dataPath, "proc");
  expect(await isOurProcess(pid, dataPath, noProc)).toBe(true);
  expect(await isOurProcess(pid, "/another/folder", noProc)).toBe(false);
  vi.stubEnv("PATH", dataPath);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await isOurProcess(pid, dataPath, noProc)).toBe(false);
});
