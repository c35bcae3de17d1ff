import { createReadStream, existsSync, statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { HoldfastError, nodeFolderNames, parseChecksummed, type RestoreStart } from "@holdfast/base";
import { silentLogger } from "@holdfast/observability";
import {
  answerParent,
  createNodeClock,
  createNodeDisk,
  createNodeRandom,
  makeFilesPrivate,
  openLevelStore,
  removeLevelStore,
} from "@holdfast/runtime/node";
import { decryptBackup } from "../node/backup-encryption.ts";
import { resetStartRecord } from "../node/start-record.ts";
import { recoverMaster } from "./recover.ts";
import { restoreMaster } from "./restore.ts";

// The CLI and the supervisor run this script with `askScript`. Its arguments are `inspect DATA [DISCARD_FROM]`,
// `recover DATA [DISCARD_FROM]`, `restore DATA FILE KEY_FILE MASTERS [RECORDS]` or
// `restore-snapshot DATA MASTERS START`. For the last action, START is a `RestoreStart` as JSON, and the decrypted
// metadata of an off-site snapshot comes from standard input.
const [action, data = "", ...operands] = process.argv.slice(2);
const options = {
  data,
  disk: createNodeDisk(),
  clock: createNodeClock(),
  random: createNodeRandom(),
  logger: silentLogger,
  openStore: openLevelStore,
  removeStore: removeLevelStore,
};

/** Reads the `position.json` in a folder of recovery records. The result is empty if the file is missing or damaged. */
async function readPosition(
  folder: string,
): Promise<Partial<Record<"sizeBytes" | "idFloor" | "changeNumber", number>>> {
  const file = path.join(folder, nodeFolderNames.recordsPosition);
  return (existsSync(file) ? parseChecksummed(await readFile(file, "utf8")) : undefined) ?? {};
}

async function restore([file = "", keyFile = "", masterCount, recordsFile]: readonly string[]): Promise<object> {
  async function* records(): AsyncGenerator<Uint8Array> {
    if (recordsFile !== undefined) yield* createReadStream(recordsFile, { highWaterMark: 4 << 20 });
  }
  // A file that was truncated exactly between two records looks intact, so its size is compared with the saved size.
  const { sizeBytes = 0 } = recordsFile === undefined ? {} : await readPosition(path.dirname(recordsFile));
  const areRecordsCut = recordsFile !== undefined && statSync(recordsFile).size < sizeBytes;
  const sources = { masterCount: Number(masterCount), records, areRecordsCut };
  return restoreMaster(options, decryptBackup(file, keyFile), sources);
}

function restoreSnapshot([masterCount, start = ""]: readonly string[]): Promise<object> {
  const offsite = JSON.parse(start) as RestoreStart;
  async function* noRecords(): AsyncGenerator<Uint8Array> {}
  return restoreMaster(options, process.stdin, { masterCount: Number(masterCount), records: noRecords, offsite });
}

async function recover(
  [firstDiscardedIndex]: readonly string[],
  { isDryRun }: { readonly isDryRun: boolean },
): Promise<object> {
  const discardFrom = Number(firstDiscardedIndex ?? Infinity);
  // A machine keeps its recovery records in the folder of its first node, next to the master's folder.
  const { idFloor, changeNumber } = await readPosition(
    path.join(data, "..", "node-1", nodeFolderNames.recoveryRecords),
  );
  const recorded = idFloor === undefined || changeNumber === undefined ? undefined : { idFloor, changeNumber };
  return recoverMaster(options, { isDryRun, discardFrom, recorded });
}

async function run(): Promise<object> {
  if (action === "inspect") return recover(operands, { isDryRun: true });
  let result: object;
  if (action === "recover") result = await recover(operands, { isDryRun: false });
  else if (action === "restore") result = await restore(operands);
  else if (action === "restore-snapshot") result = await restoreSnapshot(operands);
  else throw new HoldfastError("invalidArgument", "The action must be inspect, recover, restore or restore-snapshot.");
  await resetStartRecord(data);
  return result;
}

makeFilesPrivate();
await answerParent(run());
