import { execFile } from "node:child_process";
import { closeSync, existsSync, openSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rm, truncate, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { waitFor } from "./wait-for.ts";

const run = promisify(execFile);
/** EXT4_IOC_SHUTDOWN, and its flag that discards everything that is not on the disk yet. */
const shutDown = { request: 0x8004587dn, withoutFlush: 2 };

/** A backup key that protects nothing but test data. */
export const testBackupKey = "AGE-SECRET-KEY-1PV0UEUFPGEGVTFRTU8FWACPQ4T7R9UWR924G8VUX60JQPY5A8PEQ0DX8WD";

/** Returns why this machine cannot provide a `LoopDisk`, or undefined if it can. */
export function loopDiskMissing(): string | undefined {
  if (process.getuid?.() !== 0) return "needs root";
  if (!existsSync("/dev/loop-control")) return "needs loop devices";
  return existsSync("/sys/fs/ext4/features/encryption") ? undefined : "needs a kernel with ext4 encryption";
}

/** Returns why this machine cannot provide a `LoopDisk` with exFAT, or undefined if it can. */
export function exfatMissing(): string | undefined {
  if (process.getuid?.() !== 0) return "needs root";
  if (!existsSync("/dev/loop-control") || !existsSync("/dev/fuse")) return "needs loop devices and FUSE";
  const isInstalled = ["mkfs.exfat", "mount.exfat-fuse"].every((program) => existsSync(`/usr/sbin/${program}`));
  return isInstalled ? undefined : "needs exfatprogs and exfat-fuse";
}

/** An ext4 or exFAT file system in a file. Unmounting it makes the kernel forget its encryption keys, as a reboot would. */
export class LoopDisk implements AsyncDisposable {
  /** The mount point. */
  readonly path: string;
  readonly #image: string;
  readonly #isExfat: boolean;
  #isMounted = false;

  private constructor(folder: string, isExfat: boolean) {
    this.#isExfat = isExfat;
    this.path = path.join(folder, "disk");
    this.#image = path.join(folder, "image");
  }

  /** Creates and mounts a disk. The image is sparse, so only the used part of `sizeBytes` takes up space. */
  static async create({
    sizeBytes = 400e6,
    canEncrypt = true,
    isExfat = false,
    parent = tmpdir(),
  } = {}): Promise<LoopDisk> {
    const disk = new LoopDisk(await mkdtemp(path.join(parent, "holdfast-disk-")), isExfat);
    await mkdir(disk.path);
    await writeFile(disk.#image, "");
    await truncate(disk.#image, sizeBytes);
    if (isExfat) await run("mkfs.exfat", [disk.#image]);
    else await run("mkfs.ext4", ["-q", "-b", "4096", "-O", canEncrypt ? "encrypt" : "^encrypt", disk.#image]);
    await disk.mount();
    return disk;
  }

  async mount(): Promise<void> {
    await run("mount", ["-t", this.#isExfat ? "exfat-fuse" : "ext4", "-o", "loop", this.#image, this.path]);
    this.#isMounted = true;
  }

  /** Unmounts the disk as soon as the children of a killed process have closed their files too. */
  async unmount(): Promise<void> {
    const tryOnce = () => run("umount", [this.path]).then(Boolean, () => false);
    if (this.#isMounted) await waitFor(`${this.path} to be unused`, tryOnce);
    this.#isMounted = false;
    // A sandbox that was created in the meantime has its own copy of the mount, which keeps the file system alive.
    const isDetached = async () => (await run("losetup", ["--associated", this.#image])).stdout === "";
    await waitFor(`the loop device of ${this.path} to be unused`, isDetached);
  }

  /** Removes the disk from its mount point, even if a process is using it. */
  async unplug(): Promise<void> {
    await run("umount", ["--lazy", this.path]);
    this.#isMounted = false;
  }

  async reboot(): Promise<void> {
    await this.unmount();
    await this.mount();
  }

  /** Reboots without writing anything that has not been synced. Kill the processes that use the disk first. */
  async cutPower(): Promise<void> {
    const { dlopen } = await import("node:ffi");
    const { ioctl } = dlopen(null, { ioctl: { arguments: ["int32", "uint64", "pointer"], return: "int32" } }).functions;
    const descriptor = openSync(this.path, "r");
    const result = ioctl(descriptor, shutDown.request, Uint32Array.of(shutDown.withoutFlush));
    closeSync(descriptor);
    if (result !== 0) throw new Error(`${this.path} could not be shut down`);
    await this.reboot();
  }

  /** Returns the bytes that a thief would find on the disk. */
  readImage(): Promise<Buffer> {
    return readFile(this.#image);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.unmount();
    await rm(path.dirname(this.#image), { recursive: true });
  }
}
