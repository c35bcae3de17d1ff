import { readFile, unlink } from "node:fs/promises";
import { dirname } from "node:path";
import { ignoringCodes } from "@holdfast/base";
import { SpareCopies } from "../../spare-copies.ts";
import { syncFolder, writeFileDurably } from "./write-file-durably.ts";

/** Manages spare copies on this machine's disks. The files that it writes are readable only by their owner. */
export const spareCopies = new SpareCopies({
  // A file that fails with EIO, because of a bad sector or the file system's own checksums, counts as missing.
  read: (file) => readFile(file, "utf8").catch(ignoringCodes("ENOENT", "EIO")),
  write: writeFileDurably,
  remove: (file) => unlink(file).then(() => syncFolder(dirname(file)), ignoringCodes("ENOENT")),
});
