import { existsSync } from "node:fs";
import path from "node:path";
import {
  dataFolderNames,
  encodeJoinToken,
  HoldfastError,
  ignoreSystemError,
  nodeNamePattern,
  nodeNameRule,
  type JoinToken,
} from "@holdfast/base";
import { findOffsiteRestore, remainingRestore, type OffsiteRestore } from "./cluster-restore/find-restore.ts";
import {
  claimDataDirectory,
  type DataDirectory,
  hasIdentity,
  refuseOlder,
  requireClaimable,
} from "./data-directory.ts";
import type { ManagedDiskKey } from "./encryption/managed-disk-key.ts";
import { encryptIfRequired, openDiskKey, unlockData } from "./encryption/open-encryption.ts";
import { makeRoomToStart } from "./full-disk.ts";
import { readNodeId } from "./join-files.ts";
import { gatewayUrls } from "./machine/gateway-urls.ts";
import { askAboutEncryption, joinCluster, tokenOf, type JoinWishes } from "./machine/join.ts";
import { parseMoves, readMachineState } from "./machine/machine-file.ts";
import { resolveSettings, type GivenSettings } from "./machine/resolve-settings.ts";
import type { ClusterOptions } from "./machine/start-machine.ts";
import { chooseS3Port, requireOwnAddress, requirePort } from "./ports.ts";
import { killLeftovers } from "./processes/leftovers.ts";
import { repairFiles } from "./protected-files.ts";
import { markRolledBack, parseRestoreSettings, refuseLostMasters, restoreBackup } from "./restore.ts";
import { refuseRunning } from "./run-lock.ts";
import { openSeeds, type OpenSeeds } from "./seeds/open-seeds.ts";
import { untilOwnAddress } from "./seeds/own-address.ts";
import type { ClusterSettings } from "./settings.ts";

type OpenOptions = Pick<ClusterOptions, "callerDirectory" | "report" | "signal" | "onWaiting">;

export interface OpenData extends DataDirectory {
  readonly settings: ClusterSettings;
  /** Undefined unless Holdfast manages the encryption of the folder. */
  readonly diskKey: ManagedDiskKey | undefined;
  /** Undefined without `--seeds`. */
  readonly seeds: OpenSeeds | undefined;
  /** Set if chunks may have to be copied back from an off-site backup. */
  readonly restore: OffsiteRestore | undefined;
}

/**
 * Unlocks or encrypts the data directory, validates the settings and ports, locks the data directory, and then joins or restores a cluster if requested. A new
 * machine with seeds first waits until they have a cluster, or until `holdfast init` asks it to create one.
 */
export async function openData(asked: GivenSettings, options: OpenOptions): Promise<OpenData> {
  const { callerDirectory, report } = options;
  const dataPath = path.resolve(callerDirectory, asked.values.data);
  let lastReason = "";
  const onWaiting = (reason: string): void => {
    if (reason !== lastReason) report(reason);
    lastReason = reason;
    options.onWaiting(reason);
  };
  const { unlockCommand, moved } = asked.values;
  const masterAddresses = (stored: readonly string[]) => [
    ...stored.map(parseMoves(moved)),
    ...(tokenOf(asked.values)?.masterAddresses ?? []),
  ];
  const usesHttps = gatewayUrls(asked.values).own.startsWith("https:");
  const unlocked = await unlockData(dataPath, { ...options, onWaiting, unlockCommand, masterAddresses, usesHttps });
  await refuseOlder(dataPath);
  await refuseRunning(dataPath);
  if (hasIdentity(dataPath)) await makeRoomToStart(dataPath, report);
  // Leftover processes still use the ports and the data, so they must end before either is checked or changed.
  await killLeftovers(dataPath, report);
  await repairFiles(dataPath, report);
  await using cleanup = new AsyncDisposableStack();
  const seeds = cleanup.use(await openSeeds(asked, dataPath, { ...options, onWaiting }));
  if (seeds === undefined && asked.given.advertiseHost !== undefined)
    await untilOwnAddress(asked.given.advertiseHost, { ...options, onWaiting });
  const data = await claimAndJoin(seeds?.asked ?? asked, dataPath, seeds, options);
  seeds?.machine.becomeMember(data.identity.clusterId);
  cleanup.defer(() => data.release());
  const diskKey = await openDiskKey(dataPath, unlocked, report);
  const open = cleanup.move();
  return { ...data, seeds, diskKey, release: () => open.disposeAsync() };
}

async function claimAndJoin(
  asked: GivenSettings,
  dataPath: string,
  seeds: OpenSeeds | undefined,
  options: OpenOptions,
): Promise<Omit<OpenData, "seeds" | "diskKey">> {
  const { callerDirectory, report, signal } = options;
  const settings = await resolveSettings(asked, dataPath);
  const token = tokenOf(settings);
  const wantsGateway = (token === undefined && seeds === undefined) || asked.given.port !== undefined;
  await requireNameAndPorts(settings, (await readMachineState(dataPath))?.hasGateway ?? wantsGateway);
  const s3Port = await chooseS3Port(settings, asked.given.s3Port !== undefined);
  await requireOwnAddress(settings.advertiseHost);
  const offsite = await findOffsiteRestore(settings, dataPath, callerDirectory);
  const restoresMasters = settings.restore !== "" && offsite === undefined;
  const wanted = parseRestoreSettings(settings, { callerDirectory, restoresMasters });
  const isInvitationNeeded =
    seeds !== undefined && token === undefined && !restoresMasters && (await needsInvitation(dataPath));
  let invitation = isInvitationNeeded ? await seeds.machine.untilInvited(offsite !== undefined) : undefined;
  const isJoining = (token ?? invitation) !== undefined;
  using snapshot = isJoining
    ? undefined
    : await openSnapshot(offsite, { ...asked, values: settings }, dataPath, options);
  const encryptFor = (given: JoinToken | undefined) =>
    encryptIfRequired(
      dataPath,
      { settings, callerDirectory, signal, report },
      given && (() => askAboutEncryption(given, signal)),
    );
  if (seeds !== undefined && invitation !== undefined) invitation = await seeds.machine.join(invitation, encryptFor);
  else await encryptFor(token);
  const join = (given: JoinToken, wishes?: JoinWishes) =>
    joinCluster(dataPath, given, { ...asked, values: settings }, { signal, wishes });
  const masters = Number(settings.masters);
  const data = await claimDataDirectory(dataPath, { masters, chunkSizeBytes: settings.chunkSizeBytes }, async () => {
    if (token !== undefined) await join(token);
    if (seeds !== undefined && invitation !== undefined) {
      const wishes = { wantsMaster: seeds.mayBecomeMaster ? undefined : false, wantsGateway: true, mayReplace: true };
      invitation = await seeds.machine.join(invitation, (given) => join(given, wishes));
    }
    if (settings.rolledBack) await markRolledBack(dataPath, report);
    if (!restoresMasters) return snapshot === undefined ? refuseLostMasters(dataPath) : snapshot.restore();
    return restoreBackup(dataPath, { ...wanted, masters, host: settings.advertiseHost, report });
  });
  try {
    // Joining stores defaults for this machine, so the settings have to be resolved again.
    const resolved = isJoining ? await resolveSettings(asked, dataPath) : settings;
    const restore = offsite && (await remainingRestore(offsite, data, report));
    // The machine's first node joins with the same token.
    return {
      ...data,
      restore,
      settings: { ...resolved, s3Port, ...(invitation && { join: encodeJoinToken(invitation) }) },
    };
  } catch (error) {
    // A failure to release the lock must not hide the reason why the start failed.
    await data.release().catch(ignoreSystemError);
    throw error;
  }
}

/** Throws if the machine's name is invalid, or if it cannot listen on one of its HTTP ports. */
async function requireNameAndPorts(settings: ClusterSettings, hasGateway: boolean): Promise<void> {
  if (!nodeNamePattern.test(settings.name)) throw new HoldfastError("invalidArgument", `--name ${nodeNameRule}.`);
  if (hasGateway) await requirePort(settings.port, settings.host);
  if (settings.httpPort !== 0 || settings.https === "acme")
    await requirePort(settings.httpPort || 80, settings.host, "--http-port");
}

/** Opens and checks the snapshot that a new cluster is restored from. The code for this is loaded only if needed. */
async function openSnapshot(
  offsite: OffsiteRestore | undefined,
  { values, given }: GivenSettings,
  dataPath: string,
  { callerDirectory, report, signal, onWaiting }: OpenOptions,
) {
  if (offsite?.needsMetadata !== true || offsite.source === undefined) return undefined;
  const { source, snapshot } = offsite;
  onWaiting("Restoring the metadata from the off-site backup ...");
  const { checkSnapshot } = await import("./cluster-restore/restore-metadata.ts");
  const settings = { ...values, moreData: values.moreData.map((folder) => path.resolve(callerDirectory, folder)) };
  return checkSnapshot({ dataPath, source, snapshot, settings, replication: given.replication, report, signal });
}

/**
 * Whether a machine with seeds needs a join token: either it is new, or it was stopped before its node could join. Throws
 * `precondition` if a new machine's folder is unusable or already contains nodes.
 */
async function needsInvitation(dataPath: string): Promise<boolean> {
  if (hasIdentity(dataPath)) {
    const hasJoined = (await readMachineState(dataPath)) !== undefined;
    return (
      hasJoined &&
      !existsSync(path.join(dataPath, dataFolderNames.joinSecret)) &&
      (await readNodeId(dataPath, "node-1")) === 0
    );
  }
  await requireClaimable(dataPath);
  if (existsSync(dataPath)) await refuseLostMasters(dataPath);
  return true;
}
