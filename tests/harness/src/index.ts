export { Cluster } from "./cluster.ts";
export { CommandLine, type CommandResult, type RunOptions } from "./command-line.ts";
export { repository, type Driver, type Program } from "./drivers/driver.ts";
export { Lan } from "./drivers/lan.ts";
export { processDriver } from "./drivers/process-driver.ts";
export { signIn, signInAsNewUser, type EdgeClient, type PutOptions } from "./edge-client.ts";
export { clusterBasePort, freePort, freePorts } from "./free-port.ts";
export { clearLeftovers, clusterFolderPrefix } from "./leftovers.ts";
export {
  completeLocalOptions,
  LocalMachine,
  prepareLocalMachine,
  separateProcesses,
  smallestCluster,
  startLocalCluster,
  testUser,
  testUserVariables,
  withoutWaits,
  type LocalMachineOptions,
  type StartOptions,
} from "./local-machine.ts";
export { exfatMissing, LoopDisk, loopDiskMissing, testBackupKey } from "./loop-disk.ts";
export { Machine, readyLine } from "./machine.ts";
export { ManyFiles } from "./many-files.ts";
export { canLimitMemory, createMemoryGroup, type MemoryGroup } from "./memory-group.ts";
export { percentile, spread } from "./percentile.ts";
export { readMetric } from "./read-metric.ts";
export { hasCommand, runCommand } from "./run-command.ts";
export { isComplete, isHealthy, SeededCluster, untilShown } from "./seeded-cluster.ts";
export { SmallDisk } from "./small-disk.ts";
export { destroyAfterTest, useSharedCluster, type SharedCluster } from "./test-lifetime.ts";
export { waitFor } from "./wait-for.ts";
