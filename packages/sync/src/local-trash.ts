import { dayMs, ignoreHoldfastError, isHoldfastError, mebibyte, minuteMs, sumOf } from "@holdfast/base";
import { conflictName, stateFolderName } from "./core/names.ts";
import { isVisible, joinPath } from "./observe.ts";
import type { DiskItem, SyncPorts } from "./ports.ts";

const trashPath = `${stateFolderName}/trash`;
const downloadsPath = `${stateFolderName}/downloads`;
const keptMs = 30 * dayMs;
/** The trash may be as large as this share of the free space. Beyond that, an item is kept only for `keptMsMin`. */
const freeShareMax = 0.1;
const keptMsMin = minuteMs;
const tidiedBytesMin = 64 * mebibyte;
const recentCountMax = 100;

type Discarded = Pick<DiskItem, "kind" | "name" | "diskName" | "sizeBytes" | "modifiedAtMs">;

/**
 * The client's own folders. Every local item that the client replaces or deletes is moved to the trash, in a folder whose
 * name says when that happened, and which size and time the file had. A program may still have the file open, so a file
 * that no longer matches this name returns as a conflicted copy. For a folder, the name has the time of its newest file,
 * and any newer file returns.
 */
export class LocalTrash {
  readonly #ports: SyncPorts;
  #count = 0;
  #addedBytes = 0;
  #recentHolderNames: readonly string[] = [];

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
    const holderName = `${Math.floor(clock.wallMs())}_${++this.#count}_${versionOf(item)}`;
    const holderPath = `${trashPath}/${holderName}`;
    const path = `${holderPath}/${item.diskName}`;
    // The user may delete the trash at any time.
    if (disk.stat(trashPath) === undefined) disk.createFolder(trashPath);
    disk.createFolder(holderPath);
    try {
      disk.move(joinPath(folderPath, item.diskName), path);
    } catch (error) {
      if (disk.stat(path) === undefined) disk.erase(holderPath);
      throw error;
    }
    this.#addedBytes += item.sizeBytes;
    if (item.kind === "file") this.#recentHolderNames = [...this.#recentHolderNames, holderName].slice(-recentCountMax);
    let isDiscarded = false;
    try {
      isDiscarded = isIntact(path);
    } finally {
      if (!isDiscarded) this.#bringBack(path, { ...item, folderPath, firstAttempt: 0 });
    }
    return isDiscarded;
  }

  /** Whether so much has been added that `tidy` should not wait for the next hour. */
  get hasGrown(): boolean {
    return this.#addedBytes >= tidiedBytesMin;
  }

  /** Brings back the files that have changed, and erases what has expired. If space is short, the oldest items go too. */
  tidy(): void {
    const { disk, clock } = this.#ports;
    this.#addedBytes = 0;
    if (disk.stat(trashPath) === undefined) return;
    const holders = disk.list(trashPath).filter(({ kind }) => kind === "folder");
    const ageMsOf = ({ diskName }: DiskItem): number => clock.wallMs() - Number.parseInt(diskName, 10);
    let roomBytes = disk.freeBytes() * freeShareMax;
    for (const holder of holders.sort((one, other) => ageMsOf(one) - ageMsOf(other)))
      this.#tolerating(() => {
        roomBytes -= this.#bringBackChanged(holder.diskName);
        if (ageMsOf(holder) > (roomBytes < 0 ? keptMsMin : keptMs)) disk.erase(`${trashPath}/${holder.diskName}`);
      });
  }

  /** Brings back the changed files among those that were added last. */
  checkRecent(): void {
    for (const holderName of this.#recentHolderNames) this.#tolerating(() => this.#bringBackChanged(holderName));
  }

  #tolerating(work: () => unknown): void {
    try {
      work();
    } catch (error) {
      // The item is gone, or it stays, for example because it contains a read-only folder. It must not stop the sync.
      ignoreHoldfastError(error);
    }
  }

  /** Returns the size of the files that remain. */
  #bringBackChanged(holderName: string, folderPath = `${trashPath}/${holderName}`): number {
    const newestMs = Number(holderName.slice(holderName.lastIndexOf("_") + 1));
    const hasChanged = (file: DiskItem): boolean =>
      folderPath.endsWith(holderName) ? !holderName.endsWith(`_${versionOf(file)}`) : file.modifiedAtMs > newestMs;
    return sumOf(this.#ports.disk.list(folderPath).filter(isVisible), (item) => {
      const path = `${folderPath}/${item.diskName}`;
      if (item.kind === "folder") return this.#bringBackChanged(holderName, path);
      if (item.kind !== "file" || item.hasOtherNames || !hasChanged(item)) return item.sizeBytes;
      this.#bringBack(path, { ...item, folderPath: "", firstAttempt: 1 });
      return 0;
    });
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
