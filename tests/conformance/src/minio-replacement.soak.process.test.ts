import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { freePort, smallestCluster, startLocalCluster } from "@holdfast/tests-harness";
import { expect, onTestFinished, test } from "vitest";
import { condaBin } from "./clients/s3-workplace.ts";

const run = promisify(execFile);
const mcPath = path.join(condaBin, "mc");
const hasMc = existsSync(mcPath);
if (!hasMc) process.stdout.write("skipped: Holdfast in place of MinIO needs mc (.ci/install-s3-clients)\n");

test.skipIf(!hasMc)("mc uses a new cluster as soon as `mc ready` succeeds", { timeout: 300_000 }, async () => {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-minio-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const [dataPath, s3Port] = [path.join(folder, "data"), await freePort()];
  const start = async (secret: string) => {
    const environment = { MINIO_ROOT_USER: "minio", MINIO_ROOT_PASSWORD: secret, MINIO_DEFAULT_BUCKETS: "uploads" };
    const options = { dataPath, s3Port, environment, flags: smallestCluster, isWithoutUser: true };
    const cluster = await startLocalCluster(options);
    onTestFinished(() => cluster.destroy());
    return cluster;
  };
  const mc = async (secret: string, ...words: readonly string[]) => {
    const env = { HOME: folder, PATH: process.env["PATH"], MC_HOST_s3: `http://minio:${secret}@127.0.0.1:${s3Port}` };
    return (await run(mcPath, words, { env })).stdout;
  };
  const [weak, strong] = [4, 16].map((length) => randomBytes(length).toString("hex")) as [string, string];

  const starting = start(weak);
  expect(await mc(weak, "ready", "s3")).toContain("is ready");
  await mc(weak, "cp", import.meta.filename, "s3/uploads/test.ts");
  const first = await starting;
  expect(first.output()).toMatch(/Warning: MINIO_ROOT_PASSWORD is easy to guess[^]*Create the first account/);
  await first.stop();

  const second = await start(strong);
  expect(second.output()).not.toContain("MINIO_ROOT_PASSWORD");
  expect(await mc(strong, "ls", "s3/uploads")).toContain("test.ts");
  await expect(mc(weak, "ls", "s3/uploads")).rejects.toThrow();
  const cli = path.resolve(import.meta.dirname, "../../../packages/cli/src/main.ts");
  const askReady = () => run(process.execPath, [cli, "ready", "--server", second.origin]);
  await askReady();
  await second.stop();
  await expect(askReady()).rejects.toMatchObject({ code: 7 });

  const files = (await readdir(dataPath, { recursive: true, withFileTypes: true })).filter((file) => file.isFile());
  const stored = await Promise.all(
    files.map(({ parentPath, name }) => readFile(path.join(parentPath, name), "latin1")),
  );
  for (const secret of [weak, strong])
    expect([first.output(), second.output(), ...stored].some((text) => text.includes(secret))).toBe(false);
});
