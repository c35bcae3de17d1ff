import { mkdir, mkdtempDisposable, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { findFileSystemId } from "@holdfast/runtime/node";
import { expect, test } from "vitest";
import { checkDirectory, checkEndpoint } from "./check-location.ts";

test("a directory may share a disk with the data, but may not be inside a data folder, even through a link", async () => {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), "holdfast-location-"));
  const at = (name: string): string => path.resolve(folder.path, name);
  await mkdir(at("data"));
  await symlink(at("data"), at("link"));
  const check = (name: string, fileSystemId: string) =>
    checkDirectory(at(name), { folders: [at("data"), ""], dataDisks: [{ path: at("disk-2"), fileSystemId }] });
  const own = await findFileSystemId(folder.path);
  expect([await check("data-backup", own), await check("disk-2/on-another-machine", "other")]).toEqual([true, false]);
  for (const name of ["data", "data/new/deep", "link/new", "disk-2/new", "/etc/cron.d/new"])
    await expect(check(name, own)).rejects.toMatchObject({ kind: "invalidArgument" });
});

test("an endpoint may be on a private network, but may not be a cloud's metadata service", async () => {
  for (const endpoint of ["", "http://127.0.0.1:9000", "https://192.168.1.5"]) await checkEndpoint(endpoint, "bucket");
  for (const endpoint of ["http://169.254.169.254", "http://[fd00:ec2::254]", "http://[::ffff:169.254.169.254]"])
    await expect(checkEndpoint(endpoint, "bucket")).rejects.toMatchObject({ kind: "invalidArgument" });
});
