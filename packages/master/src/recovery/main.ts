import { silentLogger } from "@holdfast/observability";
import {
  answerParent,
  createNodeClock,
  createNodeDisk,
  createNodeRandom,
  makeFilesPrivate,
  openLevelStore,
} from "@holdfast/runtime/node";
import { decryptBackup } from "../node/backup-encryption.ts";
import { recoverMaster, restoreMaster } from "./recover.ts";

// The command line and the supervisor run this with `askScript`: inspect DATA, recover DATA, or restore DATA FILE KEY_FILE MASTERS.
const [action, data = "", file = "", keyFile = "", masterCount] = process.argv.slice(2);
const options = {
  data,
  disk: createNodeDisk(),
  clock: createNodeClock(),
  random: createNodeRandom(),
  logger: silentLogger,
  openStore: openLevelStore,
};

makeFilesPrivate();
await answerParent(
  action === "restore"
    ? restoreMaster(options, decryptBackup(file, keyFile), Number(masterCount))
    : recoverMaster(options, { isDryRun: action !== "recover" }),
);
