import { dayMs, ignoreHoldfastError, isHoldfastError } from "@holdfast/base";
import { conflictName, stateFolderName } from "./core/names.ts";
import { isVisible, joinPath } from "./observe.ts";
import type { DiskItem, SyncPorts } from "./ports.ts";

const trashPath = `${stateFolderName}/trash`;
const downloadsPath = `${stateFolderName}/downloads`;
const keptMs = 30 * dayMs;

type Discarded = Pick<DiskItem, "name" | "diskName" | "sizeBytes" | "modifiedAtMs">;

/**
 * The client's own folders. Every local item that the client replaces or deletes is moved to the trash, in a folder whose
 * name says when that happened, and which size and time the file had. A program may still have the file open, so a file
 * that no longer matches this name returns as a conflicted copy. For a folder, the name has the time of its newest file,
 * and any newer file returns.
 */
export class LocalTrash {
  readonly #ports: SyncPorts;
  #count = 0;

  /** Also erases the unfinished downloads of an earlier run. */
  constructor(ports: SyncPorts) {
    this.#ports = ports;
    const { disk } = ports;
    disk.erase(downloadsPath);
    disk.createFolder(downloadsPath);
  }

  newDownloadPath(): string {
    return `${downloadsPath}/${++this.#count}`;
  }

  /**
   * Moves an item to the trash, and then asks `isIntact` about it, because the user may have changed it at the last
   * moment. If so, the item is put back, and the result is false.
   */
  add(folderPath: string, item: Discarded, isIntact: (path: string) => boolean): boolean {
    const { disk, clock } = this.#ports;
    const holderPath = `${trashPath}/${Math.floor(clock.wallMs())}_${++this.#count}_${versionOf(item)}`;
    const path = `${holderPath}/${item.diskName}`;
    // The user may delete the trash at any time.
    if (disk.stat(trashPath) === undefined) disk.createFolder(trashPath);
    disk.createFolder(holderPath);
    disk.move(joinPath(folderPath, item.diskName), path);
    let isDiscarded = false;
    try {
      isDiscarded = isIntact(path);
    } finally {
      if (!isDiscarded) this.#bringBack(path, { ...item, folderPath, firstAttempt: 0 });
    }
    return isDiscarded;
  }

  /** Brings back the files that have changed, and erases what has expired. If space is short, a day is enough for that. */
  tidy({ isSpaceShort = false } = {}): void {
    const { disk, clock } = this.#ports;
    if (disk.stat(trashPath) === undefined) return;
    for (const { diskName } of disk.list(trashPath).filter(({ kind }) => kind === "folder")) {
      try {
        const holderPath = `${trashPath}/${diskName}`;
        const newestMs = Number(diskName.slice(diskName.lastIndexOf("_") + 1));
        this.#bringBackChanged(holderPath, (item, depth) =>
          depth === 0 ? !diskName.endsWith(`_${versionOf(item)}`) : item.modifiedAtMs > newestMs,
        );
        if (clock.wallMs() - Number.parseInt(diskName, 10) > (isSpaceShort ? dayMs : keptMs)) disk.erase(holderPath);
      } catch (error) {
        // The item stays, for example because it contains a read-only folder. It must not stop the sync.
        ignoreHoldfastError(error);
      }
    }
  }

  #bringBackChanged(folderPath: string, hasChanged: (file: DiskItem, depth: number) => boolean, depth = 0): void {
    for (const item of this.#ports.disk.list(folderPath).filter(isVisible)) {
      const path = `${folderPath}/${item.diskName}`;
      if (item.kind === "folder") this.#bringBackChanged(path, hasChanged, depth + 1);
      else if (item.kind === "file" && hasChanged(item, depth))
        this.#bringBack(path, { ...item, folderPath: "", firstAttempt: 1 });
    }
  }

  /** Attempt 0 uses the item's own name, and later attempts make it a conflicted copy. The root is the last resort. */
  #bringBack(path: string, target: Discarded & { readonly folderPath: string; readonly firstAttempt: number }): void {
    const { disk, conflictLabel } = this.#ports;
    for (let { folderPath, firstAttempt: attempt } = target; ; attempt++) {
      const copyName = conflictName({ name: target.name, kind: "file" }, conflictLabel(), attempt);
      try {
        return disk.move(path, joinPath(folderPath, attempt === 0 ? target.diskName : disk.diskNameOf(copyName)));
      } catch (error) {
        if (isHoldfastError(error, "nameTaken")) continue;
        if (folderPath === "") throw error;
        folderPath = "";
      }
    }
  }
}

function versionOf({ sizeBytes, modifiedAtMs }: Discarded): string {
  return `${sizeBytes}_${modifiedAtMs}`;
}
