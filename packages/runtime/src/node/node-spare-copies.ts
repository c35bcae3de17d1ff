import { readFile, unlink } from "node:fs/promises";
import { dirname } from "node:path";
import { SpareCopies } from "../spare-copies.ts";
import { syncFolder, writeFileDurably } from "./write-file-durably.ts";

/** The spare copies of files on this machine's disks. Only their owner can read what it writes. */
export const spareCopies = new SpareCopies({
  read: (file) =>
    readFile(file, "utf8").catch((error: NodeJS.ErrnoException) => {
      // A bad sector, or a file system that has checksums itself, loses the file just the same.
      if (error.code === "ENOENT" || error.code === "EIO") return undefined;
      throw error;
    }),
  write: writeFileDurably,
  remove: (file) =>
    unlink(file).then(
      () => syncFolder(dirname(file)),
      (error: NodeJS.ErrnoException) => {
        if (error.code !== "ENOENT") throw error;
      },
    ),
});
