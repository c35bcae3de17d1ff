/** Two computers run the engine of `holdfast sync` against the simulated cluster, while all of them have faults. */
import { createSimWorld } from "@holdfast/runtime/sim";
import { RandomUsers } from "../../../../packages/sync/src/testing/random-users.ts";
import { FaultInjector } from "../faults/fault-injector.ts";
import { planFaults } from "../faults/fault-plan.ts";
import { valueOf } from "../rewind/person.ts";
import { backUp } from "../stripes/earlier-states.ts";
import { Administrator } from "../workload/administrator.ts";
import { PatientCaller } from "../workload/patient-caller.ts";
import { signInAtLast } from "../workload/session-probe.ts";
import { playCalmly, type CalmRun } from "../world/calm-run.ts";
import { drawShape } from "../world/world-shape.ts";
import { ClusterFolder } from "./cluster-folder.ts";

const faultSpanMs = 3000;
const passCount = 10;

/** Runs one seed, and returns the guarantees that the cluster has broken. It throws if the computers break one. */
export function playSync(seed: number): Promise<readonly string[]> {
  const { gatewayCount, delayMsMax, breakProbability } = drawShape(createSimWorld(seed).random);
  const network = { delayMsMax: Math.min(delayMsMax, 5), breakProbability };
  const shape = { ...network, gatewayCount, nodeCount: 4, spareNodeCount: 1, hasRests: seed % 3 === 0 };
  return playCalmly({ seed, shape }, async (run) => {
    const { administrator, random, sleep } = run;
    const users = new RandomUsers(new ClusterFolder(administrator, await administrator.createFolder("synced")), random);
    const work = () =>
      Promise.all(
        users.computers.map(async (computer) => {
          for (let count = 0; count < passCount; count++) {
            // Some passes of the two computers overlap, and the cluster can rest between others.
            await sleep(random.chance(0.6) ? 0 : random.between(0, (5 * faultSpanMs) / passCount));
            await users.work(computer);
          }
        }),
      );
    const withFaults = faultsOf(run);
    await withFaults(async () => {
      for (const { disk } of users.computers) await users.changeOneSide(disk);
    });
    users.startFaults();
    const restore = seed % 2 === 0 ? await prepareRestore(run) : undefined;
    await withFaults(work);
    if (restore !== undefined) await Promise.all([work(), sleep(random.between(0, 500)).then(restore)]);
    await users.finish();
  });
}

/** Returns a function that injects the faults of the random runs into the cluster while some work runs. */
function faultsOf({ world, cluster, checker, callerDeps, administrator, random, sleep }: CalmRun) {
  const nodeIdOn = (machine: string): number | undefined => checker.clusterInfo.nodeOn(machine)?.nodeId;
  const steering = new Administrator({ ...callerDeps, caller: administrator.caller, nodeIdOn });
  const hosts = cluster.hosts();
  const injector = new FaultInjector({ world, network: cluster.network, hosts, harm: checker, steering });
  return async (work: () => Promise<unknown>): Promise<void> => {
    injector.schedule(planFaults(random, cluster.targets(), faultSpanMs));
    const heal = (): void => injector.healAll(hosts.filter(({ startCount }) => startCount > 0));
    await Promise.all([work(), sleep(faultSpanMs).then(heal)]);
    await steering.settled();
  };
}

/** Creates a backup, and returns a function that replaces the masters with it. */
async function prepareRestore({ cluster, checker, callerDeps, administrator }: CalmRun) {
  const patient = new PatientCaller(callerDeps);
  const goBack = await backUp({
    cluster,
    checker,
    call: async (work) => valueOf(await patient.call(work)),
    signIn: async () => void (administrator.caller = (await signInAtLast(patient, callerDeps)).caller),
  });
  return async (): Promise<void> => {
    await goBack();
    for (const node of cluster.nodes) if (node.startCount > 0) node.start();
  };
}
