import { mebibyte } from "@holdfast/base";
import { expect, it } from "vitest";
import { readMemoryLimit } from "./memory-limit.ts";

const machineBytes = 8192 * mebibyte;
const limitBytes = 512 * mebibyte;
const version2 = "30 24 0:26 / /sys/fs/cgroup rw,nosuid - cgroup2 cgroup2 rw,nsdelegate\n";
const version1 = (mountedGroup: string): string =>
  `40 36 0:36 ${mountedGroup} /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory
46 36 0:42 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw\n`;
const service = "0::/system.slice/holdfast.service\n";

it.each([
  ["a container on cgroup v2", "0::/\n", version2, "memory.max"],
  ["MemoryMax of a systemd unit", service, version2, "system.slice/holdfast.service/memory.max"],
  ["MemoryHigh of a systemd unit", service, version2, "system.slice/holdfast.service/memory.high"],
  ["MemoryMax of a systemd slice", service, version2, "system.slice/memory.max"],
  ["a container on cgroup v1", "4:memory:/docker/1f\n0::/\n", version1("/docker/1f"), "memory/memory.limit_in_bytes"],
  ["a parent group on cgroup v1", "4:memory:/a/b\n0::/\n", version1("/"), "memory/a/memory.limit_in_bytes"],
])("finds the limit of %s", (_name, groups, mounts, limitFile) => {
  const files: Record<string, string> = {
    "/proc/self/cgroup": groups,
    "/proc/self/mountinfo": mounts,
    "/sys/fs/cgroup/system.slice/holdfast.service/memory.max": "max\n",
    "/sys/fs/cgroup/memory/a/b/memory.limit_in_bytes": "9223372036854771712\n",
    [`/sys/fs/cgroup/${limitFile}`]: `${limitBytes}\n`,
  };
  const statFile = `/sys/fs/cgroup/${limitFile.replace(/memory\.\w+$/, "memory.stat")}`;
  expect(readMemoryLimit((file) => files[file], machineBytes)).toEqual({ limitBytes, statFile });
  expect(readMemoryLimit((file) => files[file], mebibyte)).toEqual({ limitBytes: mebibyte, statFile: undefined });
});

it("uses the machine's memory on a system without control groups", () => {
  expect(readMemoryLimit(() => undefined, machineBytes)).toEqual({ limitBytes: machineBytes, statFile: undefined });
});
