/**
 * Lets root convert the folders of a service. The service's user could plant links in them, so the work is done with
 * that user's rights. Root's rights are used only to create, rename and remove entries in a folder such as /var/lib.
 */
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  fsyncSync,
  lchownSync,
  lstatSync,
  mkdirSync,
  openSync,
  renameSync,
  rmdirSync,
  statSync,
} from "node:fs";
import path from "node:path";
import { errorCodeOf } from "@holdfast/base";

/** Changes the parent folders of a machine's folders. File system errors are passed on. */
export class FolderOwner {
  readonly #user: { readonly uid: number; readonly gid: number } | undefined;

  /**
   * If this process is root and one of the folders belongs to another user, it takes on that user's rights. The data
   * folder can be missing after an interruption.
   */
  constructor(dataPath: string, unlockFolder: string) {
    const optional = { throwIfNoEntry: false } as const;
    const owners = [statSync(dataPath, optional), lstatSync(dataPath, optional), lstatSync(unlockFolder, optional)];
    const { uid = 0, gid = 0 } = owners.find((found) => found !== undefined && found.uid !== 0) ?? {};
    if (process.geteuid?.() !== 0 || uid === 0) return;
    this.#user = { uid, gid };
    process.chdir("/");
    process.setgroups?.([gid]);
    process.setegid?.(gid);
    process.seteuid?.(uid);
  }

  /** Durably creates a folder next to `neighbour`, which must belong to the user. */
  create(folder: string, neighbour: string): void {
    this.#change(neighbour, (inParent, isRoot) => {
      if (!isRoot || this.#user === undefined) return mkdirSync(inParent(folder), 0o700);
      // The folder gets its name last, so that an interruption cannot leave a folder that the user cannot open.
      const unfinished = inParent(`${folder}.unfinished`);
      if (existsSync(unfinished)) rmdirSync(unfinished);
      mkdirSync(unfinished, 0o700);
      lchownSync(unfinished, this.#user.uid, this.#user.gid);
      renameSync(unfinished, inParent(folder));
    });
  }

  /** Durably gives a folder another name in the same parent. */
  rename(folder: string, target: string): void {
    this.#change(folder, (inParent) => renameSync(inParent(folder), inParent(target)));
  }

  /** Durably removes an empty folder. */
  remove(folder: string): void {
    this.#change(folder, (inParent) => rmdirSync(inParent(folder)));
  }

  /** Changes the parent of `own`. Root does so only if the user owns that folder and cannot write to the parent. */
  #change(own: string, change: (inParent: (place: string) => string, isRoot: boolean) => void): void {
    const parent = openSync(path.dirname(own), constants.O_RDONLY | constants.O_DIRECTORY);
    // The open descriptor keeps the user from swapping the parent for a link in the meantime.
    const inOpenParent = (place: string): string => `/proc/self/fd/${parent}/${path.basename(place)}`;
    try {
      try {
        change((place) => place, false);
      } catch (error) {
        const { uid, mode } = fstatSync(parent);
        if (this.#user === undefined || errorCodeOf(error) !== "EACCES" || uid !== 0 || (mode & 0o022) !== 0)
          throw error;
        process.seteuid?.(0);
        try {
          const found = lstatSync(inOpenParent(own));
          if (!found.isDirectory() || found.uid !== this.#user.uid) throw error;
          change(inOpenParent, true);
        } finally {
          process.seteuid?.(this.#user.uid);
        }
      }
      fsyncSync(parent);
    } finally {
      closeSync(parent);
    }
  }
}
