import { execFileSync, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { CommandLine, separateProcesses, signIn, startLocalCluster } from "@holdfast/tests-harness";
import { expect, onTestFinished, test } from "vitest";

const [folderCount, filesPerFolder] = [40, 200];

test.skipIf(spawnSync("which", ["zip"]).status !== 0)(
  "an extraction survives the death of its gateway and of the leader, and stores every file once",
  { timeout: 600_000 },
  async () => {
    const local = mkdtempSync(path.join(tmpdir(), "holdfast-extract-"));
    onTestFinished(() => rmSync(local, { recursive: true }));
    const tree = path.join(local, "tree");
    for (let number = 0; number < folderCount * filesPerFolder; number++) {
      const folder = path.join(tree, `folder-${Math.floor(number / filesPerFolder)}`);
      mkdirSync(folder, { recursive: true });
      writeFileSync(path.join(folder, `${number}.bin`), randomBytes(number % 2000 === 0 ? 20_000_000 : number));
    }
    execFileSync("zip", ["-qr1", `${tree}.zip`, "."], { cwd: tree });
    const cluster = await startLocalCluster({ flags: separateProcesses });
    onTestFinished(() => cluster.destroy());
    const client = await signIn(cluster.origin);
    const environment = { HOLDFAST_SERVER: cluster.origin, HOLDFAST_TOKEN: client.token };
    const holdfast = (...words: string[]) => new CommandLine(local).ok(words, { environment });
    await holdfast("put", `${tree}.zip`, "/tree.zip");
    await holdfast("mkdir", "/out");
    const storedCount = async () => Number((await client.drive.getEntry({ path: "/out" })).entry?.treeFileCount);
    const untilStored = (count: number) =>
      expect.poll(storedCount, { timeout: 200_000, interval: 20 }).toBeGreaterThan(count);
    const leaderName = async () =>
      (await client.admin.getStatus({})).status?.masters.find(({ role }) => role === "leader")?.name ?? "";

    const extracting = holdfast("extract", "/tree.zip", "/out", "--json");
    await untilStored(500);
    await cluster.killRole("gateway-1");
    await untilStored(4000);
    await cluster.killRole(await leaderName());

    const result = (await extracting).json<Record<string, unknown>>();
    expect(result).toMatchObject({ state: "done", notices: [] });
    expect(Number(result["extractedFileCount"])).toBe(folderCount * filesPerFolder);
    expect(cluster.output()).not.toContain("extraction.crashed");
    await holdfast("get", "-r", "/out", path.join(local, "copy"));
    execFileSync("diff", ["-r", tree, path.join(local, "copy")]);
  },
);
