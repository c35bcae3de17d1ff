import { readFile, unlink } from "node:fs/promises";
import { dirname } from "node:path";
import { ignoringCodes } from "@holdfast/base";
import { SpareCopies } from "../spare-copies.ts";
import { syncFolder, writeFileDurably } from "./write-file-durably.ts";

/** The spare copies of files on this machine's disks. Only their owner can read what it writes. */
export const spareCopies = new SpareCopies({
  // A bad sector (EIO), or a file system that has checksums itself, loses the file just the same.
  read: (file) => readFile(file, "utf8").catch(ignoringCodes("ENOENT", "EIO")),
  write: writeFileDurably,
  remove: (file) => unlink(file).then(() => syncFolder(dirname(file)), ignoringCodes("ENOENT")),
});
