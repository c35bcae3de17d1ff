import { must } from "@holdfast/base";
import { silentLogger } from "@holdfast/observability";
import { restoreMaster } from "../../../master/src/recovery/restore.ts";
import { once } from "../fs/limits/incoming-bytes.ts";
import type { SimulatedGateway } from "./simulated-gateway.ts";

/**
 * Creates a backup, and returns a function that destroys the master, restores the backup without a log archive,
 * and starts the restored master. A restore without an archive suspends all sessions, links and keys.
 */
export async function backUp(simulated: SimulatedGateway): Promise<() => Promise<void>> {
  const backup = await simulated.readAll(simulated.masters.backup("", new AbortController().signal));
  return async () => {
    const master = must(simulated.cluster.masters[0], "a cluster has a master");
    master.kill();
    master.machine.wipe();
    const process = master.machine.startProcess();
    const { disk, clock, random } = process;
    const openStore = (path: string) => process.openStore(path);
    const removeStore = (path: string) => process.removeStore(path);
    const options = { data: "/data", disk, clock, random, openStore, removeStore, logger: silentLogger };
    await simulated.settle(restoreMaster(options, { masterCount: 1, backup: () => once(backup), archives: [] }));
    process.crash();
    master.start();
  };
}
