export { createNodeClock } from "./node-clock.ts";
export { createNodeDisk } from "./node-disk.ts";
export { lockNodeDirectory } from "./directory-lock.ts";
export { sha256InThread } from "./transfer-threads.ts";
export { isSendingResponse, tcpSocketOf } from "./socket-internals.ts";
export { readOpenFilesMax } from "./open-files-limit.ts";
export { toDiskError } from "./disk-errors.ts";
export { createNodeRandom } from "./node-random.ts";
export { createNodeTimers } from "./node-timers.ts";
export { openLevelStore, probeLevelStore, removeLevelStore } from "./level-store.ts";
export type { LevelStoreOptions } from "./level-store.ts";
export { spawnWithSettings, takeSettings } from "./process-settings.ts";
export type { EnvironmentSettings, ProcessToSpawn } from "./process-settings.ts";
export { closeToOthers, makeFilesPrivate } from "./private-files.ts";
export { shownHost } from "./shown-host.ts";
export { isShownInTerminal } from "./terminal.ts";
export { syncFolder, writeFileDurably } from "./write-file-durably.ts";
export { bulkOptions, ensureBulkOptions, replaceProcess } from "./bulk-options.ts";
export {
  defineProgram,
  exitLasting,
  followParent,
  ignoreDebugSignal,
  isLasting,
  runMain,
  runProgram,
} from "./run-main.ts";
export type { MainLogger, MainProgram, RunningProcess } from "./run-main.ts";
export { defineSettings, environmentOf, flagOf } from "./settings.ts";
export type { ParsedSettings, Settings, SettingSpec, SettingsOf, SettingsSource, SettingsTable } from "./settings.ts";
export { answerParent, askScript } from "./ask-script.ts";
export { spareCopies } from "./node-spare-copies.ts";
export { saveFile } from "./save-file.ts";
export { followAddresses, readAddresses } from "./addresses-file.ts";
export type { ClusterAddresses } from "./addresses-file.ts";
export { readVersion } from "./version.ts";
