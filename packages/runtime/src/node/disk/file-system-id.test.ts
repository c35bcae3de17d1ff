import { expect, test } from "vitest";
import { fileSystemIdFrom, type MountInfo, unmountedIn } from "./file-system-id.ts";

const mounts = `22 28 0:21 / /proc rw - proc proc rw
28 1 254:0 / / rw,relatime - ext4 /dev/vda1 rw
31 28 0:28 / /big\\040disk rw - btrfs /dev/sdb rw,subvol=/a
32 28 0:29 /b /srv/more rw shared:7 - btrfs /dev/sdb rw,subvol=/b
33 28 254:0 /var/lib/docker/volumes/v/_data /data rw - ext4 /dev/vda1 rw
34 28 0:40 / /pool/one rw - zfs pool/one rw
35 28 0:41 / /pool/two rw - zfs pool/two rw
36 28 0:42 / /tmp rw - tmpfs tmpfs rw
37 28 0:43 / /nas rw - nfs4 nas:/export rw
`;

function idOf(path: string, info: Partial<MountInfo> = {}): string {
  return fileSystemIdFrom({ path, device: 7, mounts, machineId: "m1", ...info });
}

test("a file system has the same id through all its mounts", () => {
  expect(idOf("/data/node-1")).toBe(idOf("/home/node-2"));
  expect(idOf("/big disk/x")).toBe(idOf("/srv/more/x", { device: 8 }));
  expect(idOf("/pool/one/x", { device: 1 })).toBe(idOf("/pool/two/x", { device: 2 }));
  expect(idOf("/nas/x")).toBe(idOf("/nas/x", { machineId: "m2" }));
});

test("different file systems have different ids", () => {
  const ids = ["/home", "/big disk", "/pool/one", "/nas/x"].map((path) => idOf(path));
  expect(new Set(ids).size).toBe(ids.length);
  expect(idOf("/home")).not.toBe(idOf("/home", { machineId: "m2" }));
  expect(idOf("/tmp/a", { device: 42 })).not.toBe(idOf("/tmp/a", { device: 43 }));
  expect(idOf("/srv/moreover")).toBe(idOf("/"));
  expect(idOf("/x", { mounts: "" })).toBe("m1:7");
});

test("a path is unmounted if /etc/fstab lists a mount point above it that the kernel does not", () => {
  const fstab = `UUID=1 / ext4 defaults 0 1
#/dev/sdd /srv ext4 defaults
/dev/sdb /big\\040disk/ btrfs defaults
/dev/sdc\t/mnt/my\\040disk ext4 nofail
/swapfile none swap sw`;
  const paths = ["/mnt/my disk", "/mnt/my disk/data", "/mnt/my disk 2", "/big disk/data", "/srv/data"];
  const found = paths.map((path) => unmountedIn(path, { fstab, mounts }));
  expect(found).toEqual(["/mnt/my disk", "/mnt/my disk", undefined, undefined, undefined]);
  expect(unmountedIn("/mnt/my disk", { fstab, mounts: "" })).toBeUndefined();
});
