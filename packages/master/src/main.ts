import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import { areEncryptionKeys, HoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import {
  createJsonLogger,
  createMetrics,
  openTracing,
  startHealthServer,
  StartProgress,
} from "@holdfast/observability/node";
import { createGrpcNetwork } from "@holdfast/rpc/node";
import { maintainBallast, type MaintainedBallast, type KeyValueStore } from "@holdfast/runtime";
import {
  beforeMemoryRelease,
  createNodeClock,
  createNodeDisk,
  createNodeRandom,
  createNodeTimers,
  defineProgram,
  defineSettings,
  followAddresses,
  openLevelStore,
  probeLevelStore,
  processRest,
  removeLevelStore,
  runMain,
  type SettingsOf,
} from "@holdfast/runtime/node";
import { deriveEncryptionKeys } from "@holdfast/trust";
import { configFromSettings, masterSettings, type MasterConfig } from "./config.ts";
import { encryptBackup } from "./node/backup-encryption.ts";
import { openCertificates } from "./node/certificates.ts";
import { countRows } from "./node/counted-store.ts";
import { StartRecord } from "./node/start-record.ts";
import type { FolderRollback } from "./recovery/rollback-guard.ts";
import { buildMaster } from "./server.ts";

const clock = createNodeClock();

/**
 * Reads the join secret, which is empty if nodes need a join token. Throws `precondition` if the secret's file cannot
 * be read.
 */
async function readJoinSecret(values: SettingsOf<typeof masterSettings>): Promise<string> {
  if (values.joinSecret !== "") return values.joinSecret;
  if (values.joinSecretFile === "") return "";
  try {
    return (await readFile(values.joinSecretFile, "utf8")).trim();
  } catch (cause) {
    const message = `The join secret file ${values.joinSecretFile} can't be read. Check its path and permissions.`;
    throw new HoldfastError("precondition", message, { cause });
  }
}

/**
 * Reads the encryption keys that administrators have added, if a key file is configured. Throws `invalidArgument` if
 * the file is unreadable or damaged.
 */
async function readAddedEncryptionKeys(file: string): Promise<string> {
  if (file === "") return "";
  const message = `The encryption keys in ${file} can't be read. Nothing was changed. Restore the file from a backup.`;
  const text = await readFile(file, "utf8").catch((cause: unknown) => {
    throw new HoldfastError("invalidArgument", message, { cause });
  });
  if (areEncryptionKeys(text)) return text;
  throw new HoldfastError("invalidArgument", message);
}

/**
 * Opens LevelDB and limits its journal to two thirds of the ballast size. When LevelDB is next opened, it rewrites the
 * journal as a table file. If the disk is full at that point, the file has to fit into the space that the ballast
 * reserves.
 */
async function openStoreWithin(ballast: MaintainedBallast, path: string): Promise<KeyValueStore> {
  const writeBufferSizeBytes = Math.floor(((await ballast.sizeBytes()) * 2) / 3);
  return openLevelStore(path, writeBufferSizeBytes === 0 ? {} : { writeBufferSizeBytes });
}

/**
 * Checks whether the data folder was rolled back. The returned `renew` function records that the master has started or
 * stopped. After a rollback, `renew` does nothing until `rollback.clear` is called, so that the evidence of the
 * rollback survives a crash.
 */
async function checkFolder(
  { data, clusterId }: MasterConfig,
  { stateHome, logger }: { readonly stateHome: string; readonly logger: Logger },
): Promise<{ readonly rollback: FolderRollback | undefined; readonly renew: () => Promise<void> }> {
  const record = new StartRecord({ data, clusterId, stateHome, logger });
  const evidence = await record.inspect();
  let isCurrent = evidence === undefined;
  const renew = async (): Promise<void> => (isCurrent ? record.renew() : undefined);
  const clear = (): Promise<void> => {
    isCurrent = true;
    return renew();
  };
  return { rollback: evidence === undefined ? undefined : { evidence, clear }, renew };
}

/** The master program. It runs inside the supervisor's process, unless `--processes` is set. */
export const program = defineProgram({
  name: "holdfast-master",
  settings: defineSettings(masterSettings),
  createLogger: (values, write) =>
    createJsonLogger({ clock, write, levelMin: values.logLevel, fields: { process: values.name } }),
  start: async (values, logger) => {
    await using cleanup = new AsyncDisposableStack();
    const joinSecret = await readJoinSecret(values);
    const added = await readAddedEncryptionKeys(values.sealingKeysFile);
    const config = configFromSettings(values, { absolutePath: (path) => resolve(path), joinSecret });
    const timers = createNodeTimers();
    const random = createNodeRandom();
    const metrics = createMetrics();
    const basics = { clock, timers, rest: processRest, random, logger, metrics };
    const tracer = await openTracing({ role: "master", name: values.name, ...basics });
    cleanup.defer(() => tracer?.stop());
    const certificates = await openCertificates(config, values.authorityFile, { clock, timers, logger });
    cleanup.defer(() => certificates?.stop());
    const ballast = await maintainBallast({
      disk: createNodeDisk(),
      random,
      timers,
      clock,
      folder: config.data,
      sizeBytes: values.ballastBytes,
      onChanged: (state) => logger[state === "given" ? "warn" : "info"]("process.ballast", { state }),
    });
    cleanup.defer(() => ballast.stop());
    const network = createGrpcNetwork({
      ...basics,
      tracer,
      isTrustedNetwork: values.trustedNetwork,
      ...(certificates === undefined ? {} : { security: certificates.trust }),
    });
    cleanup.defer(() => network.close());
    const authority = certificates?.authority ?? "";
    const { clusterId, chunkSizeBytes } = config;
    const cluster = { clusterId, chunkSizeBytes, authority, joinSecret, sealingKeys: added };
    const progress = new StartProgress("rows processed");
    const address = `${values.healthHost}:${values.healthPort}`;
    const health = await startHealthServer({ address, metrics, logger, readiness: progress.readiness });
    cleanup.defer(() => health.stop());
    const ports = {
      ...basics,
      disk: ballast.disk,
      network,
      openStore: async (path: string) => countRows(await openStoreWithin(ballast, path), progress),
      removeStore: removeLevelStore,
      encryptionKeys: deriveEncryptionKeys({ added, authority, joinSecret }),
      backup: { cluster, encrypt: encryptBackup },
      ...(certificates === undefined ? {} : { certificates }),
    };
    // A new data folder is tested first, to find out whether LevelDB works on its file system.
    if ((await ports.disk.stat(`${config.data}/raft`)) === undefined) await probeLevelStore(`${config.data}/probe`);
    const { rollback, renew } = await checkFolder(config, { stateHome: process.env["XDG_STATE_HOME"] ?? "", logger });
    const master = await buildMaster(config, { ...ports, rollback });
    await renew();
    cleanup.defer(renew);
    cleanup.defer(() => master.stop());
    ballast.start();
    cleanup.defer(beforeMemoryRelease(() => master.dropCachedRows()));
    cleanup.defer(followAddresses(values.addressesFile, ({ masters }) => master.setAddresses(masters)));
    progress.noteStarted(() => master.readiness());
    logger.info("master.listening", { id: config.id, address: master.address, health: health.address });
    const running = cleanup.move();
    return { failed: master.failed.then((error) => Promise.reject(error)), stop: () => running.disposeAsync() };
  },
  ownFolders: (values) => [values.data],
  pidFile: (values) => (values.pidFile === "" ? undefined : values.pidFile),
});

if (import.meta.main) await runMain(program);
