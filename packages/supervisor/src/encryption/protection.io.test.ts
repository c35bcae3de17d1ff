import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { Protection } from "@holdfast/proto/encryption/v1/encryption";
import { expect, onTestFinished, test } from "vitest";
import { allowsCoreDumps, findUnencryptedSwap, protectionOfDevice } from "./protection.ts";

/** Imitates /sys and /proc of a machine with LVM on LUKS (dm-1), and a volume that also spans a plain disk (dm-2). */
async function imitateSystem(coreLimit = "0") {
  const top = await mkdtemp(path.join(tmpdir(), "holdfast-sys-"));
  onTestFinished(() => rm(top, { recursive: true }));
  const files = {
    "sda/sda2/partition": "2",
    "dm-0/dm/uuid": "CRYPT-LUKS2-1234-root",
    "dm-1/dm/uuid": "LVM-1",
    "dm-2/dm/uuid": "LVM-2",
    "dm-3/dm/uuid": "CRYPT-INTEGRITY-checked",
    "../../../proc/swaps": "Filename Type\n/dev/sda2 partition 1\n/dev/dm-1 partition 1\n/dev/zram0 partition 1\n",
    "../../../proc/self/limits": `Max core file size        ${coreLimit}            unlimited            bytes\n`,
  };
  const links = {
    sda2: "sda/sda2",
    "dm-1/slaves/dm-0": "dm-0",
    "dm-2/slaves/dm-0": "dm-0",
    "dm-2/slaves/sda2": "sda/sda2",
  };
  const device = (name: string): string => path.join(top, "sys/class/block", name);
  for (const name of Object.keys({ ...files, ...links })) await mkdir(path.dirname(device(name)), { recursive: true });
  for (const [name, text] of Object.entries(files)) await writeFile(device(name), text);
  for (const [name, target] of Object.entries(links)) await symlink(device(target), device(name));
  return { device, system: { sys: path.join(top, "sys"), proc: path.join(top, "proc") } };
}

test("a device counts as encrypted only if dm-crypt covers all the devices below it", async () => {
  const { device, system } = await imitateSystem();
  const { DM_CRYPT, NOT_ENCRYPTED, UNSPECIFIED } = Protection;
  const found = ["dm-1", "dm-2", "dm-3", "sda2", "zfs"].map((name) => protectionOfDevice(device(name), system));
  expect(found).toEqual([DM_CRYPT, NOT_ENCRYPTED, NOT_ENCRYPTED, NOT_ENCRYPTED, UNSPECIFIED]);
  expect(findUnencryptedSwap(system)).toEqual(["/dev/sda2"]);
});

test("core dumps are allowed unless their soft limit is 0", async () => {
  const systems = await Promise.all(["0", "unlimited", "4096"].map(imitateSystem));
  expect(systems.map(({ system }) => allowsCoreDumps(system))).toEqual([false, true, true]);
});
