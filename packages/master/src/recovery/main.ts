import path from "node:path";
import {
  HoldfastError,
  ignoreSystemError,
  nodeFolderNames,
  type RestoreRequest,
  type RestoreStart,
} from "@holdfast/base";
import { readArchive } from "@holdfast/catalogue/archive";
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
import { resetStartRecord } from "../node/start-record.ts";
import { openSources } from "./node/open-sources.ts";
import { recoverMaster } from "./recover.ts";
import { restoreMaster } from "./restore.ts";

// The CLI and the supervisor run this script with `askScript`. Its arguments are `inspect DATA [DISCARD_FROM]`,
// `recover DATA [DISCARD_FROM]`, `restore DATA MASTERS REQUEST` or `restore-snapshot DATA MASTERS START`. REQUEST is a
// `RestoreRequest` and START is a `RestoreStart`, both as JSON. For the last action, the decrypted metadata of an
// off-site snapshot comes from standard input.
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

async function restore([masterCount, request = ""]: readonly string[]): Promise<object> {
  const sources = await openSources(JSON.parse(request) as RestoreRequest);
  return restoreMaster(options, { ...sources, masterCount: Number(masterCount) });
}

function restoreSnapshot([masterCount, start = ""]: readonly string[]): Promise<object> {
  const offsite = JSON.parse(start) as RestoreStart;
  return restoreMaster(options, {
    masterCount: Number(masterCount),
    backup: () => process.stdin,
    archives: [],
    offsite,
  });
}

async function recover(
  [firstDiscardedIndex]: readonly string[],
  { isDryRun }: { readonly isDryRun: boolean },
): Promise<object> {
  const discardFrom = Number(firstDiscardedIndex ?? Infinity);
  // A machine keeps its archive in the folder of its first node. An unreadable archive counts as missing.
  const archive = await readArchive(path.join(data, "..", "node-1", nodeFolderNames.archive)).catch(ignoreSystemError);
  const recorded = archive?.end && { epoch: archive.end.epoch, index: archive.end.accessIndex };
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
