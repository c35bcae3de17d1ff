import { defineTable, type TableReader } from "../../store/tables.ts";
import { flag, record } from "../../store/value-codec.ts";

/** Whether offline files are turned off. The table has one row, or none if the setting was never changed. */
export const offlinePolicyTable = defineTable({
  name: "offlinePolicy",
  tag: 0xdc,
  keyParts: [],
  value: record<{ readonly isOff: boolean }>({ isOff: flag }),
});

/** Whether an administrator has turned offline files off. */
export function areOfflineFilesOff(tables: TableReader): boolean {
  return tables.get(offlinePolicyTable, [])?.isOff === true;
}
