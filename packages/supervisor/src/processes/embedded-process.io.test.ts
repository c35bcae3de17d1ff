import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../../../../tests/harness/src/free-port.ts";
import type { Crash } from "./crashes.ts";
import { EmbeddedProcess } from "./embedded-process.ts";

test("a master that gives up at the end of its start releases its folder, and is restarted in the same process", async () => {
  const runPath = await mkdtemp(path.join(tmpdir(), "holdfast-embedded-"));
  onTestFinished(() => rm(runPath, { recursive: true }));
  const port = await freePort();
  const occupant = createServer().listen(port, "127.0.0.1");
  await once(occupant, "listening");
  const crashes: Crash[] = [];
  const master = new EmbeddedProcess(
    {
      name: "master-1",
      script: path.resolve(import.meta.dirname, "../../../master/src/main.ts"),
      parameters: [
        ...["--id", "1", "--name", "master-1", "--listen", "127.0.0.1:0", "--peers", "1=127.0.0.1:1"],
        ...["--data", path.join(runPath, "master-1"), "--cluster-id", "c".repeat(32), "--trusted-network"],
        ...["--health-port", String(port), "--ballast-bytes", "0"],
      ],
      settings: {},
    },
    {
      runPath,
      nodePath: process.execPath,
      isRestarted: true,
      ending: new AbortController().signal,
      report: () => undefined,
      onCrash: (crash) => {
        crashes.push(crash);
        occupant.close();
      },
    },
  );
  master.start();
  onTestFinished(() => master.stop(10_000));
  const readLog = (): Promise<string> => readFile(path.join(runPath, "master-1.log"), "utf8").catch(() => "");
  await expect.poll(async () => crashes.length > 1 || (await readLog()).includes('"process.started"')).toBe(true);
  expect(crashes).toEqual([
    { name: "master-1", reason: expect.stringContaining("health endpoint cannot listen"), isRestarted: true },
  ]);

  await master.stop(10_000);
  expect([master.state, master.pid]).toEqual(["stopped", 0]);
  expect((await readLog()).match(/(?<="process\.)(start|fail|stop)\w+/g)).toEqual([
    ...["starting", "failed"],
    ...["starting", "started", "stopped"],
  ]);
});

test("a role whose slow start was abandoned counts as running until that start has ended", async () => {
  const runPath = await mkdtemp(path.join(tmpdir(), "holdfast-embedded-"));
  onTestFinished(() => rm(runPath, { recursive: true }));
  const script = path.join(runPath, "slow.mjs");
  const source = `
    export const starting = Promise.withResolvers();
    export const program = {
      name: "slow",
      settings: { parse: () => ({ kind: "values", values: {} }), printable: () => ({}) },
      createLogger: () => ({ info() {}, error() {} }),
      start: () => starting.promise,
    };`;
  await writeFile(script, source);
  const { starting } = (await import(script)) as { starting: PromiseWithResolvers<object> };
  const ending = new AbortController().signal;
  const role = new EmbeddedProcess(
    { name: "slow", script, parameters: [], settings: {} },
    {
      runPath,
      nodePath: process.execPath,
      isRestarted: true,
      ending,
      report: () => undefined,
      onCrash: () => undefined,
    },
  );
  role.start();
  await role.stop(10_000);
  expect(role.state).toBe("running");
  starting.resolve({ stop: async () => undefined });
  await expect.poll(() => role.state).toBe("stopped");
});
