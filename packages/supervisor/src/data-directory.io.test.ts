import { spawn } from "node:child_process";
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { crc32 } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { claimDataDirectory, refuseOlder } from "./data-directory.ts";
import { refuseRunning } from "./run-lock.ts";

const wanted = { masters: 3, chunkSizeBytes: 4_194_304 };
let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(path.join(tmpdir(), "holdfast-data-"));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

async function writeMasterFormat(format: number): Promise<void> {
  const stated = `projections-b format ${format}`;
  const checksum = crc32(stated).toString(16).padStart(8, "0");
  await mkdir(path.join(folder, "master-2"), { recursive: true });
  await writeFile(path.join(folder, "master-2/projections.current"), `${stated} ${checksum}\n`);
}

describe("the data directory", () => {
  it("may contain the folders that file systems and NAS devices add to a new volume", async () => {
    const names = ["lost+found", ".snapshot", ".zfs", "@eaDir", "#recycle", "@Recently-Snapshot"];
    for (const name of names) await mkdir(path.join(folder, name));
    await (await claimDataDirectory(folder, wanted)).release();
    expect(await readdir(folder)).toEqual(expect.arrayContaining([...names, "holdfast.json"]));
  });

  it.each(["holdfast.json.tmp", "restore.json.tmp", "restore.json.spare.tmp", "machine.json.tmp", ".probe-7"])(
    "may contain %s, which a crash during the first start can leave behind",
    async (name) => {
      await writeFile(path.join(folder, name), "");
      await (await claimDataDirectory(folder, wanted)).release();
      expect(await readdir(folder)).toContain("holdfast.json");
    },
  );

  it.each(["thesis.tmp", "join.secret", "holdfast.json.spare"])(
    "gets no new identity if it contains %s",
    async (name) => {
      for (const each of [name, "holdfast.json.tmp"]) await writeFile(path.join(folder, each), "");
      await expect(claimDataDirectory(folder, wanted)).rejects.toThrow("Nothing was changed");
      expect(await readdir(folder)).not.toContain("holdfast.json");
    },
  );

  it("keeps its identity when it is claimed again", async () => {
    const first = await claimDataDirectory(path.join(folder, "a/b"), wanted);
    await first.release();
    const second = await claimDataDirectory(path.join(folder, "a/b"), wanted);
    expect(second.identity).toEqual(first.identity);
    expect(first.identity.clusterId).toMatch(/^[0-9a-f]{32}$/);
    await second.release();
  });
  it("refuses another number of masters, and explains what to do", async () => {
    await (await claimDataDirectory(folder, wanted)).release();
    await expect(claimDataDirectory(folder, { ...wanted, masters: 5 })).rejects.toThrow("Start with --masters 3");
  });
  it("refuses a damaged or newer identity and leaves it as it is", async () => {
    for (const text of ["not json", '{"format":999}', '{"format":1,"clusterId":"short"}']) {
      await writeFile(path.join(folder, "holdfast.json"), text);
      await expect(claimDataDirectory(folder, wanted)).rejects.toMatchObject({ kind: "precondition" });
      expect(await readFile(path.join(folder, "holdfast.json"), "utf8")).toBe(text);
    }
  });
  it("records the format of the masters' data when it is released", async () => {
    const formatOf = async (): Promise<unknown> =>
      JSON.parse(await readFile(path.join(folder, "holdfast.json"), "utf8")).format;
    const claim = await claimDataDirectory(folder, wanted);
    expect(await formatOf()).toBe(13);
    await writeMasterFormat(999);
    await claim.release();
    expect(await formatOf()).toBe(999);
    await expect(claimDataDirectory(folder, wanted)).rejects.toThrow("Start the newer version instead");
  });
  it("is unlocked even if the format cannot be recorded at its release", async () => {
    const claim = await claimDataDirectory(folder, wanted);
    await writeMasterFormat(999);
    await mkdir(path.join(folder, "holdfast.json.tmp"));
    await expect(claim.release()).rejects.toThrow("EISDIR");
    await expect(refuseRunning(folder)).resolves.toBeUndefined();
  });
  it("refuses data at feature level 9 without writing to it", async () => {
    await writeFile(path.join(folder, "holdfast.json"), '{"format":12}');
    await writeMasterFormat(12);
    await expect(refuseOlder(folder)).rejects.toThrow("with commit b56f2c7a");
    expect((await readdir(folder)).toSorted()).toEqual(["holdfast.json", "master-2"]);
  });
  it.each([
    ["a founder that was killed before it recorded its format", 12, 13],
    ["a new member whose master is still empty", 13, 12],
  ])("accepts the data of %s", async (_name, format, masterFormat) => {
    await writeFile(path.join(folder, "holdfast.json"), JSON.stringify({ format }));
    await writeMasterFormat(masterFormat);
    await expect(refuseOlder(folder)).resolves.toBeUndefined();
  });
  it("detects a crash and starts, even if another process has reused the old pid", async () => {
    const other = spawn("sh", ["-c", "read line", "packages/supervisor/src/main.ts"]);
    onTestFinished(() => void other.kill());
    const claim = await claimDataDirectory(folder, wanted);
    await claim.release();
    await writeFile(path.join(claim.runPath, "supervisor.pid"), `${other.pid}\n`);
    await refuseRunning(folder);
    const afterCrash = await claimDataDirectory(folder, wanted);
    await afterCrash.release();
    const afterStop = await claimDataDirectory(folder, wanted);
    await afterStop.release();
    expect([claim, afterCrash, afterStop].map(({ hasCrashed }) => hasCrashed)).toEqual([false, true, false]);
  });
  it("is refused while it is locked, even by a process in another container", async () => {
    const claim = await claimDataDirectory(folder, wanted);
    const pidPath = path.join(claim.runPath, "supervisor.pid");
    await writeFile(pidPath, "1\n");
    await expect(refuseRunning(folder)).rejects.toThrow("already running");
    await expect(claimDataDirectory(folder, wanted)).rejects.toThrow("already running");
    expect(await readFile(pidPath, "utf8")).toBe("1\n");
    await claim.release();
  });
});
