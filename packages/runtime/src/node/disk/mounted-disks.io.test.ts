import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test, vi } from "vitest";
import { explainUnmounted, rememberMountPoint } from "./mounted-disks.ts";

test("a folder misses the disk that it was on, but not the bind mount of a sandbox", async ({ skip }) => {
  const root = mkdtempSync(`${tmpdir()}/holdfast-mounts-`);
  const [bound, disk] = [`${root}/bound`, `${root}/disk`];
  vi.stubEnv("XDG_STATE_HOME", `${root}/state`);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    spawnSync("umount", [bound, disk]);
    rmSync(root, { recursive: true });
  });
  for (const folder of [bound, disk]) mkdirSync(folder);
  if (spawnSync("mount", ["-t", "tmpfs", "tmpfs", disk]).status !== 0) {
    console.log("skipped: recognising mounted disks (needs root, to mount one)");
    skip();
  }
  execFileSync("mount", ["--bind", bound, bound]);
  const explain = () => Promise.all([bound, disk].map(explainUnmounted));
  for (const folder of [bound, disk]) await rememberMountPoint(folder);
  expect(await explain()).toEqual([undefined, undefined]);
  execFileSync("umount", [bound, disk]);
  expect(await explain()).toEqual([undefined, expect.stringContaining("no disk is mounted there now")]);
});
