import path from "node:path";
import { HoldfastError, ignoreSystemError } from "@holdfast/base";
import { claimDataDirectory, type DataDirectory, hasIdentity } from "./data-directory.ts";
import { makeRoomToStart } from "./full-disk.ts";
import { killLeftovers } from "./leftovers.ts";
import { joinCluster, tokenOf } from "./machine/join.ts";
import { readMachineState } from "./machine/machine-file.ts";
import { resolveSettings, type GivenSettings } from "./machine/resolve-settings.ts";
import type { ClusterOptions } from "./machine/start-machine.ts";
import { chooseS3Port, requireOwnAddress, requirePort } from "./ports.ts";
import { repairFiles } from "./protected-files.ts";
import { markRolledBack, refuseLostMasters, restoreBackup } from "./restore.ts";
import { refuseRunning } from "./run-lock.ts";
import type { ClusterSettings } from "./settings.ts";

/** Validates the settings and ports, locks the data directory, and then joins or restores a cluster if requested. */
export async function openData(
  asked: GivenSettings,
  { callerDirectory, report, signal }: Pick<ClusterOptions, "callerDirectory" | "report" | "signal">,
): Promise<DataDirectory & { readonly settings: ClusterSettings }> {
  const dataPath = path.resolve(callerDirectory, asked.values.data);
  await refuseRunning(dataPath);
  if (hasIdentity(dataPath)) await makeRoomToStart(dataPath, report);
  // Leftover processes still use the ports and the data, so they must end before either is checked or changed.
  await killLeftovers(dataPath, report);
  await repairFiles(dataPath, report);
  const settings = await resolveSettings(asked, dataPath);
  const token = tokenOf(settings);
  if (!/^[A-Za-z0-9][\w.-]{0,62}$/.test(settings.name))
    throw new HoldfastError(
      "invalidArgument",
      "--name must consist of up to 63 letters, digits, dots, dashes and underscores.",
    );
  const wantsGateway = token === undefined || asked.given.port !== undefined;
  if ((await readMachineState(dataPath))?.hasGateway ?? wantsGateway) await requirePort(settings.port, settings.host);
  if (settings.httpPort !== 0 || settings.https === "acme")
    await requirePort(settings.httpPort || 80, settings.host, "--http-port");
  const s3Port = await chooseS3Port(settings, asked.given.s3Port !== undefined);
  await requireOwnAddress(settings.advertiseHost);
  const masters = Number(settings.masters);
  const data = await claimDataDirectory(dataPath, { masters, chunkSizeBytes: settings.chunkSizeBytes }, async () => {
    if (token !== undefined) await joinCluster(dataPath, token, { ...asked, values: settings }, signal);
    if (settings.rolledBack) await markRolledBack(dataPath, report);
    if (settings.restore === "") return refuseLostMasters(dataPath);
    const backupPath = path.resolve(callerDirectory, settings.restore);
    const keyFile = settings.restoreKeyFile === "" ? "" : path.resolve(callerDirectory, settings.restoreKeyFile);
    return restoreBackup(dataPath, { backupPath, keyFile, masters, host: settings.advertiseHost, report });
  });
  try {
    // Joining stores defaults for this machine, so the settings have to be resolved again.
    const resolved = token === undefined ? settings : await resolveSettings(asked, dataPath);
    return { ...data, settings: { ...resolved, s3Port } };
  } catch (error) {
    // A failure to release the lock must not hide the reason why the start failed.
    await data.release().catch(ignoreSystemError);
    throw error;
  }
}
