/** Reads the files of a cluster from the folders of its stopped masters, without changing those folders. */
import { constants } from "node:fs";
import { chmod, copyFile, mkdir, mkdtemp, readdir, rm, stat } from "node:fs/promises";
import path from "node:path";
import { HoldfastError, ignoreMissingFile, isHoldfastError, must } from "@holdfast/base";
import { Catalogue, RowFile } from "@holdfast/catalogue";
import { readerOf } from "@holdfast/domain/store";
import { silentLogger } from "@holdfast/observability";
import { findIdentity, findLostIdentity, openSurvivor } from "@holdfast/raft";
import {
  createNodeClock,
  createNodeDisk,
  createNodeRandom,
  openLevelStore,
  removeLevelStore,
  toDiskError,
} from "@holdfast/runtime/node";
import { readProgress } from "../../application/fold-entry.ts";
import { lastChangeAtMs, openState, type RecoveryOptions, type State } from "../offline-master.ts";

/** The newest state that any of several stopped masters has. */
export interface StoppedMaster {
  readonly folder: string;
  readonly catalogue: Catalogue;
  /** The time of the last change, in milliseconds since 1970. */
  readonly changedAtMs: number;
  /** Sentences about damage that may have cost changes, in this master or in one that could not be used. */
  readonly warnings: readonly string[];
}

interface Candidate extends StoppedMaster {
  /** The position of the last log entry. As in Raft, the term counts first. */
  readonly term: number;
  readonly index: number;
}

/** The parts of a master's folder that hold its state. */
const stateNames = /^(projections.*|raft|snapshot|damage\.found)$/;

/**
 * Returns the catalogue of the master with the newest log, including the changes that exist only in that log. Each
 * master is opened as a copy in `temporaryFolder`, which is deleted as soon as it has been read.
 *
 * Throws `dataLoss` if no master is usable, `wrongCluster` if the masters belong to different clusters, `precondition`
 * if one of them is running, `invalidArgument` if their version is not supported, `cancelled`, and disk errors.
 */
export async function readStoppedMasters(
  folders: readonly string[],
  temporaryFolder: string,
  signal: AbortSignal,
): Promise<StoppedMaster> {
  const unusable: string[] = [];
  let newest: Candidate | undefined;
  try {
    for (const folder of folders) {
      const candidate = await readCopy(folder, temporaryFolder, signal).catch((error: unknown) => {
        if (!isHoldfastError(error, "dataLoss", "diskFailed")) throw error;
        unusable.push(`The master in ${folder} cannot be used: ${error.message}.`);
      });
      if (candidate === undefined) continue;
      const former = newest;
      const isNewer = former === undefined || (candidate.term - former.term || candidate.index - former.index) > 0;
      const isForeign = former !== undefined && former.catalogue.clusterId !== candidate.catalogue.clusterId;
      if (isNewer) newest = candidate;
      await (isNewer ? former : candidate)?.catalogue[Symbol.asyncDispose]();
      if (isForeign)
        throw new HoldfastError("wrongCluster", `${former.folder} and ${folder} belong to different clusters.`);
    }
  } catch (error) {
    await newest?.catalogue[Symbol.asyncDispose]();
    throw error;
  }
  if (newest !== undefined) return { ...newest, warnings: [...unusable, ...newest.warnings] };
  throw new HoldfastError("dataLoss", `${unusable.join(" ")} Add the data folder of another machine with a master.`);
}

async function readCopy(folder: string, temporaryFolder: string, signal: AbortSignal): Promise<Candidate> {
  await using cleanup = new AsyncDisposableStack();
  const data = await mkdtemp(path.join(temporaryFolder, "master-"));
  cleanup.defer(() => rm(data, { recursive: true, force: true }));
  await copyState(folder, data, signal);
  const options = {
    data,
    disk: createNodeDisk(),
    clock: createNodeClock(),
    random: createNodeRandom(),
    logger: silentLogger,
    openStore: openLevelStore,
    removeStore: removeLevelStore,
  };
  const state = await openState(options, cleanup);
  const { lastTerm, damage } = await applyLog(options, state);
  const { appliedIndex: index, leadTerm } = readProgress(readerOf(state.store));
  if (index === 0) throw new HoldfastError("dataLoss", "it contains no data");
  const snapshot = await must(state.machine.snapshots, "the state can be copied").open();
  cleanup.defer(() => snapshot.close());
  async function* pieces(): AsyncGenerator<Uint8Array> {
    for await (const piece of snapshot.pieces(new Uint8Array())) {
      throwIfCancelled(signal);
      yield piece.data;
    }
  }
  return {
    folder,
    term: Math.max(lastTerm, leadTerm),
    index,
    changedAtMs: lastChangeAtMs(state),
    warnings: damage === undefined ? [] : [`The log in ${folder} is damaged, so the latest changes may be missing.`],
    catalogue: new Catalogue(await RowFile.write(pieces(), temporaryFolder)),
  };
}

/** Applies all readable entries of the log, because any of them may have been acknowledged. */
async function applyLog(options: RecoveryOptions, { machine }: State): Promise<{ lastTerm: number; damage?: string }> {
  const directory = `${options.data}/raft`;
  const lostIdentity = await findLostIdentity(options.disk, directory);
  const identity = lostIdentity ?? (await findIdentity(options.disk, directory));
  if (identity === undefined) return { lastTerm: 0, damage: "it is missing" };
  const survivor = await openSurvivor({ ...identity, directory, lostIdentity }, options, machine);
  try {
    await survivor.applyAll();
    const { damage, lastTerm } = survivor;
    return damage?.isLossless === false ? { lastTerm: 0, damage: damage.reason } : { lastTerm };
  } finally {
    await survivor.close();
  }
}

/** Copies a master's state, because opening its tables or its log would write to them. */
async function copyState(folder: string, copy: string, signal: AbortSignal): Promise<void> {
  try {
    const before = await listFiles(folder);
    for (const name of before.keys()) {
      throwIfCancelled(signal);
      const target = path.join(copy, name);
      await mkdir(path.dirname(target), { recursive: true });
      // A file that has disappeared is noticed by the comparison below.
      await copyFile(path.join(folder, name), target, constants.COPYFILE_FICLONE)
        .then(() => makeWritable(target))
        .catch(ignoreMissingFile);
    }
    if (JSON.stringify([...before]) === JSON.stringify([...(await listFiles(folder))])) return;
  } catch (cause) {
    throw toDiskError(`copy ${folder} to a temporary folder`, cause);
  }
  throw new HoldfastError(
    "precondition",
    `${folder} changed while it was being read, so Holdfast is still running there. Stop it, and try again.`,
  );
}

async function makeWritable(file: string): Promise<void> {
  if (((await stat(file)).mode & 0o200) === 0) await chmod(file, 0o600);
}

/** Maps the relative path of each state file to a text that changes whenever the file does. */
async function listFiles(folder: string, below = ""): Promise<ReadonlyMap<string, string>> {
  const files = new Map<string, string>();
  for (const name of (await readdir(path.join(folder, below))).sort()) {
    if (below === "" && !stateNames.test(name)) continue;
    const relative = path.join(below, name);
    const info = await stat(path.join(folder, relative)).catch(ignoreMissingFile);
    if (info?.isFile() === true) files.set(relative, `${info.size} ${info.mtimeMs}`);
    else if (info?.isDirectory() === true) for (const file of await listFiles(folder, relative)) files.set(...file);
  }
  return files;
}

function throwIfCancelled(signal: AbortSignal): void {
  if (signal.aborted) throw new HoldfastError("cancelled", "Interrupted.");
}
