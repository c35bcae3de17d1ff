import { createReadStream, existsSync, statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { HoldfastError, parseChecksummed } from "@holdfast/base";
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
// `recover DATA [DISCARD_FROM]` or `restore DATA FILE KEY_FILE MASTERS [RECORDS]`.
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
  const file = path.join(folder, "position.json");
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

async function recover(
  [firstDiscardedIndex]: readonly string[],
  { isDryRun }: { readonly isDryRun: boolean },
): Promise<object> {
  const discardFrom = Number(firstDiscardedIndex ?? Infinity);
  // A machine keeps its recovery records in the folder of its first node, next to the master's folder.
  const { idFloor, changeNumber } = await readPosition(path.join(data, "..", "node-1", "labels"));
  const recorded = idFloor === undefined || changeNumber === undefined ? undefined : { idFloor, changeNumber };
  return recoverMaster(options, { isDryRun, discardFrom, recorded });
}

async function run(): Promise<object> {
  if (action === "inspect") return recover(operands, { isDryRun: true });
  if (action !== "recover" && action !== "restore")
    throw new HoldfastError("invalidArgument", "The action must be inspect, recover or restore.");
  const result = await (action === "restore" ? restore(operands) : recover(operands, { isDryRun: false }));
  await resetStartRecord(data);
  return result;
}

makeFilesPrivate();
await answerParent(run());
