/** Destroys the cluster of a mixed run, and restores it from its off-site target with the supervisor's code. */
import { must } from "@holdfast/base";
import { createLeaderCaller } from "@holdfast/rpc";
import type { SimWorld } from "@holdfast/runtime/sim";
import { restoreMaster } from "../../../../packages/master/src/recovery/restore.ts";
import { RestoreJob } from "../../../../packages/supervisor/src/cluster-restore/restore-job.ts";
import { Person } from "../rewind/person.ts";
import { Violation } from "../rewind/snapshot.ts";
import { recoveryOptionsOf } from "../stripes/earlier-states.ts";
import { PatientCaller } from "../workload/patient-caller.ts";
import { signIn, signInAtLast } from "../workload/session-probe.ts";
import { addressesOf, clusterId, simulatedUser } from "../world/process-configs.ts";
import type { SimulatedCluster } from "../world/simulated-cluster.ts";
import { backupRecipient } from "./backups.ts";
import { checkEverything } from "./file-checks.ts";
import { names } from "./model.ts";
import type { OffsiteTarget } from "./offsite-target.ts";
import { breakLock, breakUselessLocks } from "./steps.ts";
import type { Team } from "./team.ts";

/** Returns the connections of a supervisor, whose machine has no faults. */
export function connectSupervisor(world: SimWorld, { network: simulated, shape }: SimulatedCluster) {
  const process = world.machine("supervisor").startProcess();
  const { clock, timers, random } = process;
  const ports = { clock, timers, random, network: simulated.forProcess(process) };
  const leader = createLeaderCaller({ ...ports, addresses: () => addressesOf(shape) });
  return { ...ports, process, leader, clusterId, chunkSizeBytes: shape.chunkSizeBytes };
}

/** Builds the first master from a snapshot, while all machines are stopped and empty. Returns the snapshot's log index. */
export async function restoreMetadata(cluster: SimulatedCluster, target: OffsiteTarget, snapshotId: string) {
  const { masterCount, nodeCount } = cluster.shape;
  const process = must(cluster.masters[0], "the cluster has a master").machine.startProcess();
  const repository = await target.open(process);
  const snapshot = (await repository.listSnapshots()).snapshots.find(({ id }) => id === snapshotId);
  const snapshotAtMs = must(snapshot, "the snapshot is listed").createdAtMs;
  const { index } = await restoreMaster(recoveryOptionsOf(process), {
    masterCount,
    backup: () => repository.readMetadata(snapshotId),
    archives: [],
    offsite: { snapshotId, snapshotAtMs, nodeCount, backupRecipient },
  });
  process.crash();
  return Number(index);
}

/** Copies the chunks back while the cluster runs. */
export async function restoreChunks(link: ReturnType<typeof connectSupervisor>, target: OffsiteTarget): Promise<void> {
  const { hasGaps, failure } = await new RestoreJob({
    ...link,
    signal: new AbortController().signal,
    machineName: "supervisor",
    openBackup: async () => ({ repository: await target.open(link.process), [Symbol.dispose]: () => undefined }),
    report: () => undefined,
  }).run();
  if (hasGaps) throw new Violation(`loss: the restored cluster lacks chunks. ${failure}`);
}

/**
 * Checks that the restore has suspended the accounts and then the shares, because they may have been revoked after the
 * snapshot. It confirms both, and checks all files in between.
 */
export async function resumeAccess(team: Team): Promise<void> {
  const { deps, model } = team;
  const patient = new PatientCaller(deps);
  const members = names.filter((name) => name !== "administrator");
  const accountOf = (name: string) => ({ ...simulatedUser, email: `${name}@example.org` });
  const administrator = new Person(deps, (await signInAtLast(patient, deps)).caller);
  team.people.set("administrator", administrator);
  for (const name of members)
    if (await signIn(patient, accountOf(name))) throw new Violation(`access: ${name} signed in without a confirmation`);
  const credentialIds = members.map((name) => `account-${team.person(name).caller.userId}`);
  await administrator.call((api) => api.confirmSuspended({ credentialIds }));
  await administrator.call((api) => api.confirmOriginal({}));
  for (const name of members)
    team.people.set(name, new Person(deps, (await signInAtLast(patient, deps, accountOf(name))).caller));
  const { folders } = model;
  model.folders = folders.map((folder) => ({ ...folder, shares: {} }));
  await breakUselessLocks(team);
  // An editor's lock may have expired since the snapshot.
  for (const file of model.files) if (file.lock?.token !== undefined) await breakLock(team, file);
  await checkEverything(team);
  team.count("files restored with the cluster", model.files.length);
  await team.owner.call((api) => api.confirmSuspended({ all: true }));
  model.folders = folders;
  await breakUselessLocks(team);
}
