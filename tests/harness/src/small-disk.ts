import { open, rm, statfs } from "node:fs/promises";
import path from "node:path";
import { runCommand } from "./run-command.ts";

const fillerName = "filler-of-the-chaos-suite";

/** A small tmpfs, which can be filled completely without affecting other programs. Needs root. */
export class SmallDisk {
  readonly path: string;

  private constructor(folder: string) {
    this.path = folder;
  }

  /** Mounts a small disk over an existing folder. */
  static async mount(folder: string, sizeBytes: number): Promise<SmallDisk> {
    await runCommand(["mount", "-t", "tmpfs", "-o", `size=${sizeBytes},mode=0755`, "holdfast-chaos", folder]);
    return new SmallDisk(folder);
  }

  /** Writes until the disk is full. */
  async fill(): Promise<number> {
    const filler = await open(path.join(this.path, fillerName), "w");
    let writtenBytes = 0;
    try {
      const block = Buffer.alloc(1 << 20, 0x5a);
      const { bavail, bsize } = await statfs(this.path);
      while (writtenBytes < bavail * bsize) writtenBytes += (await filler.write(block)).bytesWritten;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
    } finally {
      await filler.close();
    }
    return writtenBytes;
  }

  async free(): Promise<void> {
    await rm(path.join(this.path, fillerName), { force: true });
  }

  /** Copies the disk's contents for later analysis, because they are lost when the disk is unmounted. */
  async keepCopy(): Promise<void> {
    await this.free();
    await runCommand(["cp", "-a", this.path, `${this.path}.kept`]);
  }

  async unmount(): Promise<void> {
    // Unmount lazily, because a container that is stopping may still be using the disk.
    await runCommand(["umount", "-l", this.path]);
  }
}
