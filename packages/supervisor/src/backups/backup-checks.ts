import { stat } from "node:fs/promises";
import path from "node:path";
import { backupBlocksName, ignoreSystemError, isMaintenanceDue, metadataBackupName } from "@holdfast/base";
import { isBackupDamaged } from "./backup-folder.ts";
import { backupName } from "./plan.ts";

interface Check {
  /** The size and change time that the backup's file had, and the change time of its folder of blocks. */
  readonly fileState: string;
  /** The time of the check, in ms since 1970. */
  readonly atMs: number;
  readonly isDamaged: boolean;
}

/** Verifies the backups in a folder in turn. A backup is identified by its creation time. */
export class BackupChecks {
  readonly #folder: string;
  readonly #checks = new Map<number, Check>();

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Whether the last check of a backup found damage. */
  isDamaged(backupMs: number): boolean {
    return this.#checks.get(backupMs)?.isDamaged === true;
  }

  /** Makes the damaged backups due for another check, because a new backup may have repaired their blocks. */
  recheckDamaged(): void {
    for (const [backupMs, check] of this.#checks)
      if (check.isDamaged) this.#checks.set(backupMs, { ...check, atMs: -Infinity });
  }

  /**
   * Verifies the newest of these backups that has changed or is due in the daily maintenance. Returns that backup if it
   * is newly found to be damaged.
   */
  async checkNext(backupsMs: readonly number[]): Promise<number | undefined> {
    for (const backupMs of this.#checks.keys()) if (!backupsMs.includes(backupMs)) this.#checks.delete(backupMs);
    for (const backupMs of backupsMs.toSorted((left, right) => right - left)) {
      const folder = path.join(this.#folder, backupName(backupMs));
      const file = await stat(path.join(folder, metadataBackupName)).catch(ignoreSystemError);
      const blocks = await stat(path.join(folder, backupBlocksName)).catch(ignoreSystemError);
      const fileState = `${file?.size} ${file?.ctimeMs} ${blocks?.ctimeMs}`;
      const last = this.#checks.get(backupMs);
      if (last?.fileState === fileState && !isMaintenanceDue(last.atMs, Date.now())) continue;
      const isDamaged = await isBackupDamaged(folder);
      this.#checks.set(backupMs, { fileState, atMs: Date.now(), isDamaged });
      return isDamaged && last?.isDamaged !== true ? backupMs : undefined;
    }
    return undefined;
  }
}
