import { randomBytes } from "node:crypto";
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { signIn } from "../../../../tests/harness/src/edge-client.ts";
import { startLocalCluster, testUser } from "../../../../tests/harness/src/local-machine.ts";
import { exitCodeOf } from "../exit-code.ts";
import { requireCommand } from "../find-command.ts";
import { describeContent, localTree } from "../testing/local-tree.ts";
import { recordedContext } from "../testing/recorded-context.ts";

const files = {
  "large.bin": randomBytes(4_500_000),
  "small.bin": randomBytes(20_000),
  "tiny.txt": Buffer.from("tiny"),
};
const lateText = "only in the log";
const expected = {
  ...Object.fromEntries(Object.entries(files).map(([name, bytes]) => [name, describeContent(bytes)])),
  "late.txt": lateText,
};

let folder: string;
let data: string;
/** A copy of the master's folder from before the last upload. */
let outdatedMaster: string;

beforeAll(async () => {
  folder = mkdtempSync(path.join(tmpdir(), "holdfast-export-"));
  [data, outdatedMaster] = [path.join(folder, "data"), path.join(folder, "outdated")];
  const flags = ["--masters", "1", "--chunkservers", "2", "--replication", "2", "--search-index-bytes", "0"];
  const cluster = await startLocalCluster({ dataPath: data, flags });
  try {
    const client = await signIn(cluster.origin);
    for (const [name, bytes] of Object.entries(files)) expect((await client.put(name, bytes)).status).toBe(201);
    const pid = (await cluster.pidOf("supervisor")) ?? NaN;
    process.kill(pid, "SIGSTOP");
    cpSync(path.join(data, "master-1"), outdatedMaster, { recursive: true });
    process.kill(pid, "SIGCONT");
    expect((await client.put("late.txt", Buffer.from(lateText))).status).toBe(201);
  } finally {
    await cluster.kill();
  }
  // A power cut loses the latest writes to the tables, but not those to the log.
  const tables = path.join(data, "master-1", "projections");
  rmSync(tables, { recursive: true });
  cpSync(path.join(outdatedMaster, "projections"), tables, { recursive: true });
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function exportFrom(...locations: readonly string[]) {
  const target = mkdtempSync(path.join(folder, "export-"));
  const context = recordedContext();
  const { command, rest } = requireCommand(["export", ...locations, target]);
  const code = await command.run(rest, context).then(() => 0, exitCodeOf);
  const exported = code === 2 ? {} : localTree(path.join(target, testUser.email));
  return { code, exported, notes: context.notes.join("\n"), target };
}

test("the newest master is exported with the changes that only its log has, and no data folder changes", async () => {
  const stamps = () =>
    globSync("{data,outdated}/**", { cwd: folder }).map((name) => [name, statSync(`${folder}/${name}`).ctimeMs]);
  const before = stamps();
  const { code, exported, target } = await exportFrom(outdatedMaster, data);
  expect({ code, exported }).toEqual({ code: 0, exported: expected });
  expect(Object.keys(localTree(target)).filter((name) => !name.startsWith(testUser.email))).toEqual([]);
  expect(stamps()).toEqual(before);
});

test("a damaged replica is replaced by another one, and a file without an intact replica is named", async () => {
  const damageLargest = (node: string): void => {
    const replicas = globSync(`${data}/${node}/chunks/*/*/*`);
    const [file = ""] = replicas.toSorted((one, other) => statSync(other).size - statSync(one).size);
    const bytes = readFileSync(file);
    writeFileSync(file, bytes.fill(~(bytes[1000] ?? 0), 1000, 1001));
  };
  damageLargest("node-1");
  expect(await exportFrom(data)).toMatchObject({ code: 0, exported: expected });
  damageLargest("node-2");
  const { code, exported, notes } = await exportFrom(data);
  expect({ code, exported }).toEqual({ code: 8, exported: { ...expected, "large.bin": undefined } });
  expect(notes).toContain(`skipped: ${testUser.email}: /large.bin: Its data is damaged`);
});

test("folders without a master are refused, and so is a target inside a data folder", async () => {
  expect((await exportFrom(path.join(data, "node-1"))).code).toBe(2);
  const { command, rest } = requireCommand(["export", data, path.join(data, "files")]);
  await expect(command.run(rest, recordedContext())).rejects.toThrow("which an export must not change");
});
