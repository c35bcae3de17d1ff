import { createReadStream } from "node:fs";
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
import { recoverMaster, restoreMaster } from "./recover.ts";

// The command line and the supervisor run this with `askScript`: inspect or recover DATA [DISCARD_FROM], or restore
// DATA FILE KEY_FILE MASTERS [RECORDS].
const [action, data = "", file = "", keyFile = "", masterCount, recordsFile] = process.argv.slice(2);
const discardFrom = Number(process.argv[4] ?? Infinity);
const options = {
  data,
  disk: createNodeDisk(),
  clock: createNodeClock(),
  random: createNodeRandom(),
  logger: silentLogger,
  openStore: openLevelStore,
  removeStore: removeLevelStore,
};

async function* records(): AsyncGenerator<Uint8Array> {
  if (recordsFile !== undefined) yield* createReadStream(recordsFile, { highWaterMark: 4 << 20 });
}

makeFilesPrivate();
await answerParent(
  action === "restore"
    ? restoreMaster(options, decryptBackup(file, keyFile), { masterCount: Number(masterCount), records })
    : recoverMaster(options, { isDryRun: action !== "recover", discardFrom }),
);
